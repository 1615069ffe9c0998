----------------------------- MODULE Percolator -----------------------------
(* The commit protocol between regions. The leader of a transaction's home region prewrites the other region, queues the transaction, fetches
   timestamps for the whole queue, and commits the home's keys in one phase. That write decides. Locks are resolved later.

   Each region has one key. Every transaction adds one to each of its keys, so a write that was evaluated on an old row shows as a wrong sum.
   Requests may arrive arbitrarily late, but at most once. A leader change also stands for a split or a merge: each discards the leader's memory.

   clock      the last timestamp that the root issued; see Timestamps for the root itself
   durable    the records that a region has applied
   pending    the writes that its leader has appended and that are not applied yet
   phase      the state of a transaction in the memory of its home's leader
   stamp      its commit timestamp, or 0
   prewrite   the state of its prewrite request
   outcome    the outcome that its client has learned
   resolving  whether a request to commit its lock has arrived at the other region
   behind     the transactions of the timestamp batch that the reader, or a lock resolution, waits for
   read       one read of one region: of its rows, of its change log, or of its resolved version
   former     the records of a deposed leader; used only by a fault *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Txns,       \* Numbers; a lower one is older. Odd ones have their home in region 1, even ones in region 2.
          Spanning,   \* The transactions that write both regions.
          Reads,      \* A subset of {"rows", "log", "resolved"}.
          Elections,  \* The maximum number of leader changes.
          Timeouts,   \* The transactions whose client or home may time out.
          Fault       \* "none", or the rule that is dropped.

VARIABLES clock, durable, pending, phase, stamp, prewrite, outcome, resolving, behind, read, former, elections
vars == <<clock, durable, pending, phase, stamp, prewrite, outcome, resolving, behind, read, former, elections>>

Regions == {1, 2}
Reader == 0
Home(t) == 2 - (t % 2)
Other(t) == 3 - Home(t)
Keys(t) == IF t \in Spanning THEN Regions ELSE {Home(t)}

Record(kind, t, ts, sum) == [kind |-> kind, txn |-> t, ts |-> ts, sum |-> sum]
Has(records, kind, t) == \E x \in records : x.kind = kind /\ x.txn = t
Locks(records) == {x \in records : x.kind = "lock"}
Writes(records) == {x \in records : x.kind = "write"}
Newest(records) == IF Writes(records) = {} THEN 0
                   ELSE (CHOOSE x \in Writes(records) : \A y \in Writes(records) : y.ts <= x.ts).sum

(* A write or an unlock replaces the lock of its transaction. *)
With(records, x) == LET rest == {y \in records : ~(y.kind = "lock" /\ y.txn = x.txn)}
                    IN  IF x.kind = "unlock" THEN rest ELSE rest \union {x}
RECURSIVE WithAll(_, _)
WithAll(records, xs) == IF xs = <<>> THEN records ELSE WithAll(With(records, Head(xs)), Tail(xs))

(* Writes are validated against everything that was appended. *)
View(r) == IF Fault = "applied only" THEN durable[r] ELSE WithAll(durable[r], pending[r])
Log(r, x) == pending' = [pending EXCEPT ![r] = Append(@, x)]

Committed(t) == Has(durable[Home(t)], "write", t)
RolledBack(t) == Has(durable[Home(t)], "rollback", t)
Running(t) == phase[t] \in {"prewriting", "queued", "fetching", "stamped", "waiting", "appended"}
Batch(r) == {t \in Txns : Home(t) = r /\ phase[t] \in {"fetching", "stamped"}}
Leave(ts) == behind' = [w \in DOMAIN behind |-> behind[w] \ ts]
Idle == [step |-> "idle", kind |-> "none", region |-> 0, ts |-> 0, lock |-> 0, found |-> {}]

Init == /\ clock = 0 /\ elections = 0 /\ read = Idle
        /\ durable = [r \in Regions |-> {}] /\ pending = [r \in Regions |-> <<>>] /\ former = [r \in Regions |-> {}]
        /\ phase = [t \in Txns |-> "sent"] /\ stamp = [t \in Txns |-> 0] /\ prewrite = [t \in Txns |-> "none"]
        /\ outcome = [t \in Txns |-> "unknown"] /\ resolving = [t \in Txns |-> FALSE]
        /\ behind = [w \in Txns \union {Reader} |-> {}]

----------------------------------------------------------------------------
(* The commit *)

Receive(t) ==
    /\ phase[t] = "sent"
    /\ phase' = [phase EXCEPT ![t] = IF t \in Spanning THEN "prewriting" ELSE "queued"]
    /\ prewrite' = [prewrite EXCEPT ![t] = IF t \in Spanning THEN "sent" ELSE @]
    /\ IF Fault = "early timestamp" THEN clock' = clock + 1 /\ stamp' = [stamp EXCEPT ![t] = clock + 1] ELSE UNCHANGED <<clock, stamp>>
    /\ UNCHANGED <<durable, pending, outcome, resolving, behind, read, former, elections>>

(* With one other region the transaction holds no lock yet, so its prewrite may wait for any lock. *)
Prewrite(t) ==
    /\ prewrite[t] = "sent" /\ Locks(View(Other(t))) = {}
    /\ Log(Other(t), Record("lock", t, 0, Newest(View(Other(t))) + 1))
    /\ prewrite' = [prewrite EXCEPT ![t] = "done"]
    /\ UNCHANGED <<clock, durable, phase, stamp, outcome, resolving, behind, read, former, elections>>

Queue(t) ==
    /\ \/ phase[t] = "prewriting" /\ Has(durable[Other(t)], "lock", t)
       \/ phase[t] = "prewriting" /\ prewrite[t] = "done" /\ Fault = "prewrite not durable"
       \/ phase[t] = "waiting" /\ Locks(View(Home(t))) = {}
    /\ phase' = [phase EXCEPT ![t] = "queued"]
    /\ UNCHANGED <<clock, durable, pending, stamp, prewrite, outcome, resolving, behind, read, former, elections>>

Fetch(r) ==
    LET queue == {t \in Txns : Home(t) = r /\ phase[t] = "queued"}
    IN  /\ queue # {} /\ Batch(r) = {}
        /\ phase' = [t \in Txns |-> IF t \in queue THEN "fetching" ELSE phase[t]]
        /\ UNCHANGED <<clock, durable, pending, stamp, prewrite, outcome, resolving, behind, read, former, elections>>

(* The root issues the batch's timestamps. The leader does not know them before Validate. *)
Stamp(r) ==
    LET batch == {t \in Batch(r) : phase[t] = "fetching"}
    IN  /\ batch # {}
        /\ stamp' = [t \in Txns |-> IF t \in batch /\ stamp[t] = 0 THEN clock + Cardinality({u \in batch : u <= t}) ELSE stamp[t]]
        /\ clock' = clock + Cardinality(batch)
        /\ phase' = [t \in Txns |-> IF t \in batch THEN "stamped" ELSE phase[t]]
        /\ UNCHANGED <<durable, pending, prewrite, outcome, resolving, behind, read, former, elections>>

Validate(t) ==
    LET r == Home(t)
        locks == IF Fault = "home ignores locks" THEN {} ELSE Locks(View(r))
        barred == Has(View(r), "rollback", t) /\ Fault # "no bar"
        waits == t \notin Spanning \/ Fault = "always wait" \/ \A x \in locks : t < x.txn
    IN  /\ phase[t] \in {"stamped", "stale"}
        /\ \A u \in Batch(r) : phase[t] = "stale" \/ stamp[t] <= stamp[u]
        /\ Leave({t})
        /\ IF barred \/ locks # {}
           THEN /\ phase' = [phase EXCEPT ![t] = IF ~barred /\ waits THEN "waiting" ELSE "aborted"]
                /\ stamp' = [stamp EXCEPT ![t] = IF Fault = "keep timestamp" THEN @ ELSE 0]
                /\ UNCHANGED pending
           ELSE /\ phase' = [phase EXCEPT ![t] = "appended"]
                /\ Log(r, Record("write", t, stamp[t], Newest(View(r)) + 1))
                /\ UNCHANGED stamp
        /\ UNCHANGED <<clock, durable, prewrite, outcome, resolving, read, former, elections>>

Apply(r) ==
    /\ pending[r] # <<>>
    /\ LET x == Head(pending[r])
       IN  /\ durable' = [durable EXCEPT ![r] = With(@, x)]
           /\ phase' = IF x.kind = "write" /\ Home(x.txn) = r THEN [phase EXCEPT ![x.txn] = "forgotten"] ELSE phase
    /\ pending' = [pending EXCEPT ![r] = Tail(@)]
    /\ UNCHANGED <<clock, stamp, prewrite, outcome, resolving, behind, read, former, elections>>

(* The home gives up at its deadline, but only before the append. *)
Deadline(t) ==
    /\ t \in Timeouts
    /\ phase[t] \in {"prewriting", "waiting"} \/ (phase[t] = "appended" /\ Fault = "abort after append")
    /\ phase' = [phase EXCEPT ![t] = "aborted"]
    /\ UNCHANGED <<clock, durable, pending, stamp, prewrite, outcome, resolving, behind, read, former, elections>>

----------------------------------------------------------------------------
(* Status requests and lock resolution *)

(* The primary's leader writes a rollback record for a transaction that is neither running nor decided. *)
RollBack(t) ==
    /\ ~Running(t) /\ ~Has(View(Home(t)), "write", t) /\ ~Has(WithAll(durable[Home(t)], pending[Home(t)]), "rollback", t)
    /\ Log(Home(t), Record("rollback", t, 0, 0))
    /\ UNCHANGED <<clock, durable, phase, stamp, prewrite, outcome, resolving, behind, read, former, elections>>

(* A client whose response is lost asks for the status. After "aborted" it sends the same change again as a new transaction. *)
ClientAsks(t) == t \in Timeouts /\ outcome[t] = "unknown" /\ RollBack(t)

Learn(t) ==
    /\ t \in Timeouts /\ outcome[t] = "unknown"
    /\ \/ RolledBack(t) \/ phase[t] = "aborted"
       \/ Fault = "no rollback record" /\ ~Running(t) /\ ~Committed(t)
    /\ outcome' = [outcome EXCEPT ![t] = "aborted"]
    /\ UNCHANGED <<clock, durable, pending, phase, stamp, prewrite, resolving, behind, read, former, elections>>

Locked(t) == Has(WithAll(durable[Other(t)], pending[Other(t)]), "lock", t)

(* Each leader asks about its own old locks. *)
Sweep(t) == Locked(t) /\ Fault # "no sweep" /\ RollBack(t)

Unlock(t) ==
    /\ Locked(t)
    /\ RolledBack(t) \/ phase[t] = "aborted" \/ (Fault = "secondary decides" /\ ~Committed(t))
    /\ Log(Other(t), Record("unlock", t, 0, 0))
    /\ UNCHANGED <<clock, durable, phase, stamp, prewrite, outcome, resolving, behind, read, former, elections>>

(* Committing a lock counts as a read at its commit timestamp. *)
BeginResolve(t) ==
    /\ Locked(t) /\ Committed(t) /\ ~resolving[t]
    /\ resolving' = [resolving EXCEPT ![t] = TRUE]
    /\ behind' = [behind EXCEPT ![t] = IF Fault = "resolve does not wait" THEN {} ELSE Batch(Other(t))]
    /\ UNCHANGED <<clock, durable, pending, phase, stamp, prewrite, outcome, read, former, elections>>

Resolve(t) ==
    /\ resolving[t] /\ behind[t] = {}
    /\ \E x \in Locks(WithAll(durable[Other(t)], pending[Other(t)])) : x.txn = t /\ Log(Other(t), Record("write", t, stamp[t], x.sum))
    /\ resolving' = [resolving EXCEPT ![t] = FALSE]
    /\ UNCHANGED <<clock, durable, phase, stamp, prewrite, outcome, behind, read, former, elections>>

----------------------------------------------------------------------------
(* Reads *)

Visible(records) == {x.txn : x \in {y \in Writes(records) : y.ts <= read.ts /\ (read.kind = "log" => Home(y.txn) = read.region)}}
Settled(r) == /\ behind[Reader] = {}
              /\ \/ Fault = "read passes appended"
                 \/ \A i \in DOMAIN pending[r] : LET x == pending[r][i] IN ~(x.kind = "write" /\ Home(x.txn) = r /\ x.ts <= read.ts)
Finish(found) == read' = [read EXCEPT !.step = "done", !.lock = 0, !.found = found]

BeginRead ==
    /\ read.step = "idle"
    /\ \E kind \in Reads, r \in Regions :
          read' = [Idle EXCEPT !.step = "sent", !.kind = kind, !.region = r, !.ts = IF Fault = "future version" THEN clock + 1 ELSE clock]
    /\ UNCHANGED <<clock, durable, pending, phase, stamp, prewrite, outcome, resolving, behind, former, elections>>

Arrive ==
    /\ read.step = "sent"
    /\ read' = [read EXCEPT !.step = "arrived"]
    /\ behind' = [behind EXCEPT ![Reader] = IF Fault = "read does not wait" THEN {} ELSE Batch(read.region)]
    /\ UNCHANGED <<clock, durable, pending, phase, stamp, prewrite, outcome, resolving, former, elections>>

(* The change log needs no lock: the home logs the whole commit. A region with a lock does not advance its resolved version.
   A replica that has applied as much as the leader has the same records, so "resolved" also covers reads at replicas. *)
Serve ==
    LET r == read.region
        locks == IF read.kind = "log" \/ Fault = "read ignores locks" THEN {}
                 ELSE IF Fault = "lock released at append" THEN Locks(View(r)) ELSE Locks(durable[r])
    IN  /\ read.step = "arrived" /\ Settled(r)
        /\ IF locks = {} THEN Finish(Visible(durable[r]))
           ELSE /\ read.kind = "rows"
                /\ \E x \in locks : read' = [read EXCEPT !.step = "asks", !.lock = x.txn, !.found = Visible(durable[r])]
        /\ UNCHANGED <<clock, durable, pending, phase, stamp, prewrite, outcome, resolving, behind, former, elections>>

Ask ==
    /\ read.step = "asks"
    /\ read' = [read EXCEPT !.step = "asked"]
    /\ behind' = [behind EXCEPT ![Reader] = IF Fault = "status does not wait" THEN {} ELSE Batch(Home(read.lock))]
    /\ UNCHANGED <<clock, durable, pending, phase, stamp, prewrite, outcome, resolving, former, elections>>

ReaderAsks == read.step = "asked" /\ RollBack(read.lock)

(* The reader passes the lock of a running transaction. *)
Status ==
    LET t == read.lock
    IN  /\ read.step = "asked" /\ Settled(Home(t))
        /\ Committed(t) \/ RolledBack(t) \/ Running(t)
        /\ Finish(read.found \union IF Committed(t) /\ stamp[t] <= read.ts THEN {t} ELSE {})
        /\ UNCHANGED <<clock, durable, pending, phase, stamp, prewrite, outcome, resolving, behind, former, elections>>

ServeDeposed ==
    /\ Fault = "no lease" /\ read.step = "sent" /\ elections > 0 /\ Locks(former[read.region]) = {}
    /\ Finish(Visible(former[read.region]))
    /\ UNCHANGED <<clock, durable, pending, phase, stamp, prewrite, outcome, resolving, behind, former, elections>>

----------------------------------------------------------------------------
(* The next leader has any prefix of the appended writes, and nothing of the memory. Requests that waited are sent again. *)
Elect(r) ==
    /\ elections < Elections /\ elections' = elections + 1
    /\ \E n \in 0..Len(pending[r]) : durable' = [durable EXCEPT ![r] = WithAll(@, SubSeq(pending[r], 1, n))]
    /\ pending' = [pending EXCEPT ![r] = <<>>]
    /\ phase' = [t \in Txns |-> IF Home(t) # r \/ ~Running(t) THEN phase[t]
                                ELSE IF Fault = "timestamps survive" /\ phase[t] = "stamped" THEN "stale" ELSE "forgotten"]
    /\ resolving' = [t \in Txns |-> resolving[t] /\ Other(t) # r]
    /\ Leave(Batch(r))
    /\ read' = IF read.step = "arrived" /\ read.region = r THEN [read EXCEPT !.step = "sent"]
               ELSE IF read.step = "asked" /\ Home(read.lock) = r THEN [read EXCEPT !.step = "asks"] ELSE read
    /\ former' = IF Fault = "no lease" THEN durable ELSE former
    /\ UNCHANGED <<clock, stamp, prewrite, outcome>>

(* A prewrite that was lost with its leader fails, and the home aborts. *)
PrewriteFails(t) ==
    /\ phase[t] = "prewriting" /\ prewrite[t] = "done" /\ ~Locked(t)
    /\ phase' = [phase EXCEPT ![t] = "aborted"]
    /\ UNCHANGED <<clock, durable, pending, stamp, prewrite, outcome, resolving, behind, read, former, elections>>

Progress == \/ \E t \in Txns : \/ Receive(t) \/ Prewrite(t) \/ Queue(t) \/ Validate(t) \/ PrewriteFails(t)
                               \/ Sweep(t) \/ Unlock(t) \/ BeginResolve(t) \/ Resolve(t)
            \/ \E r \in Regions : Fetch(r) \/ Stamp(r) \/ Apply(r)
            \/ Arrive \/ Serve \/ Ask \/ ReaderAsks \/ Status

Next == \/ Progress \/ BeginRead \/ ServeDeposed
        \/ \E t \in Txns : Deadline(t) \/ ClientAsks(t) \/ Learn(t)
        \/ \E r \in Regions : Elect(r)

Spec == Init /\ [][Next]_vars

----------------------------------------------------------------------------
(* A committed transaction has a write or a lock in every region, and no other transaction has a write. *)
Atomic == \A t \in Spanning :
    /\ Committed(t) => Has(durable[Other(t)], "write", t) \/ Has(durable[Other(t)], "lock", t)
    /\ Has(durable[Other(t)], "write", t) => Committed(t)

(* A transaction that the client will send again never commits. *)
AppliedOnce == \A t \in Txns : outcome[t] = "aborted" => ~Committed(t)

(* Each write was evaluated on the version before it. *)
NoLostUpdate == \A r \in Regions : \A x \in Writes(durable[r]) :
    x.sum = Cardinality({t \in Txns : r \in Keys(t) /\ Committed(t) /\ stamp[t] <= x.ts})

(* A read returns exactly the commits at or below its version, including any that are decided later. *)
ReadsAreFinal == read.step = "done" =>
    read.found = {t \in Txns : /\ Committed(t) /\ stamp[t] <= read.ts
                               /\ IF read.kind = "log" THEN Home(t) = read.region ELSE read.region \in Keys(t)}

(* When nothing can happen without a timeout or an election, no lock, transaction or read is left. *)
NobodyBlocked == \/ /\ \A r \in Regions : Locks(durable[r]) = {}
                    /\ \A t \in Txns : ~Running(t)
                    /\ read.step \in {"idle", "done"}
                 \/ ENABLED Progress
=============================================================================
