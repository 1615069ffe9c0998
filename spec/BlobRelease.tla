---------------------------- MODULE BlobRelease ----------------------------
(***************************************************************************)
(* The release of one blob, against a concurrent clone and snapshot.       *)
(*                                                                         *)
(* File "source" refers to the blob from version 1 on. A clone may give    *)
(* file "copy" a reference, from any version that it has read. Both files  *)
(* are deleted in the end. Every transaction has two steps, under snapshot *)
(* isolation: it reads, and later it commits unless a row that it writes   *)
(* has changed. Increments of the blob's counter conflict only with a put  *)
(* or deletion of its row. The retention is 0, which is the hardest case:  *)
(* the horizon may move to any version that the collector has read.        *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Collectors, Fault

Files == {"source", "copy"}
Never == 99

VARIABLES
    clock,      \* the version of the last commit
    born, died, \* by file: it refers to the blob from `born` up to, but not at, `died`
    drops,      \* the files whose drop rows have not been subtracted
    blob,       \* the blob's row; `indexed` is the row of the index that its last replacement wrote
    waitsFor,   \* the pinned versions for which the blob has a row in the index
    horizon,    \* the mount's row
    snapshot,   \* the snapshot and its transaction
    clone,      \* the clone's transaction
    collector   \* the transaction of each collector; two run during a fail-over

vars == <<clock, born, died, drops, blob, waitsFor, horizon, snapshot, clone, collector>>

Max(S) == CHOOSE x \in S : \A y \in S : y <= x
RefersAt(v) == \E f \in Files : born[f] <= v /\ v < died[f]
Keeps(v) == v >= horizon.from \/ v \in horizon.pinned
Pins == IF snapshot.state = "published" THEN {snapshot.version} ELSE {}
Idle == [step |-> "idle"]
Tick == clock' = clock + 1

Init ==
    /\ clock = 1
    /\ born = [f \in Files |-> IF f = "source" THEN 1 ELSE Never]
    /\ died = [f \in Files |-> Never]
    /\ drops = {}
    /\ blob = [released |-> FALSE, references |-> 1, lastUse |-> 0, changed |-> 1, replaced |-> 1, indexed |-> {}]
    /\ waitsFor = {}
    /\ horizon = [from |-> 0, pinned |-> {}, changed |-> 1]
    /\ snapshot = [state |-> "none", version |-> 0]
    /\ clone = [state |-> "none", version |-> 0]
    /\ collector = [c \in Collectors |-> Idle]

\* Deleting a file writes a drop row, and leaves the counter alone.
Delete(f) ==
    /\ born[f] # Never /\ died[f] = Never
    /\ Tick
    /\ died' = [died EXCEPT ![f] = clock + 1]
    /\ drops' = drops \cup {f}
    /\ UNCHANGED <<born, blob, waitsFor, horizon, snapshot, clone, collector>>

\* The clone has read the extent at some version, however long ago. Now it reads the blob's row.
CloneReads ==
    /\ clone.state = "none"
    /\ clone' = [state |-> IF blob.released THEN "ended" ELSE "running", version |-> clock]
    /\ UNCHANGED <<clock, born, died, drops, blob, waitsFor, horizon, snapshot, collector>>

CloneCommits ==
    /\ clone.state = "running"
    /\ clone' = [state |-> "ended", version |-> 0]
    /\ IF blob.replaced > clone.version /\ Fault # "clone does not conflict"
       THEN UNCHANGED <<clock, born, blob>>
       ELSE /\ Tick
            /\ born' = [born EXCEPT !["copy"] = clock + 1]
            /\ blob' = [blob EXCEPT !.references = @ + 1, !.changed = clock + 1]
    /\ UNCHANGED <<died, drops, waitsFor, horizon, snapshot, collector>>

SnapshotReads ==
    /\ snapshot.state = "none"
    /\ snapshot' = [state |-> "running", version |-> clock]
    /\ UNCHANGED <<clock, born, died, drops, blob, waitsFor, horizon, clone, collector>>

\* The snapshot rewrites the horizon's row, which orders it with every move.
SnapshotCommits ==
    /\ snapshot.state = "running"
    /\ IF horizon.changed > snapshot.version /\ Fault # "snapshot ignores the horizon"
       THEN snapshot' = [state |-> "none", version |-> 0] /\ UNCHANGED <<clock, horizon>>
       ELSE /\ Tick
            /\ snapshot' = [snapshot EXCEPT !.state = "published"]
            /\ horizon' = IF Fault = "snapshot only checks" THEN horizon ELSE [horizon EXCEPT !.changed = clock + 1]
    /\ UNCHANGED <<born, died, drops, blob, waitsFor, clone, collector>>

Retire ==
    /\ snapshot.state = "published"
    /\ snapshot' = [state |-> "retired", version |-> 0]
    /\ UNCHANGED <<clock, born, died, drops, blob, waitsFor, horizon, clone, collector>>

Begins(c, transaction) ==
    /\ collector[c] = Idle
    /\ collector' = [collector EXCEPT ![c] = transaction]
    /\ UNCHANGED <<clock, born, died, drops, blob, waitsFor, horizon, snapshot, clone>>

Ends(c, step) ==
    /\ collector[c].step = step
    /\ collector' = [collector EXCEPT ![c] = Idle]
    /\ UNCHANGED <<born, died, snapshot, clone>>

\* The horizon moves when a drop is above it, or a pinned version has lost its snapshot.
AdvanceReads(c) ==
    LET from == IF \E f \in drops : died[f] > horizon.from THEN clock ELSE horizon.from
        pinned == {v \in Pins : v < from /\ Keeps(v)}
    IN /\ from # horizon.from \/ pinned # horizon.pinned
       /\ Begins(c, [step |-> "advance", version |-> clock, from |-> from, pinned |-> pinned])

AdvanceCommits(c) ==
    /\ Ends(c, "advance")
    /\ IF horizon.changed > collector[c].version
       THEN UNCHANGED <<clock, horizon>>
       ELSE Tick /\ horizon' = [from |-> collector[c].from, pinned |-> collector[c].pinned, changed |-> clock + 1]
    /\ UNCHANGED <<drops, blob, waitsFor>>

\* Returns a transaction that subtracts the drops of `files`, and removes the index rows of `unpinned`.
Subtraction(files, unpinned) ==
    LET lastUse == Max({blob.lastUse} \cup {died[f] : f \in files})
        within == {v \in horizon.pinned : v < lastUse}
    IN [step |-> "subtract", version |-> clock, files |-> files, unpinned |-> unpinned, lastUse |-> lastUse,
        last |-> ~blob.released /\ blob.references = Cardinality(files),
        pin |-> IF within = {} \/ Fault = "pins are ignored" THEN {} ELSE {Max(within)}]

SubtractReads(c) ==
    \E f \in drops :
        /\ died[f] <= horizon.from \/ Fault = "drops do not wait"
        /\ Begins(c, Subtraction({f}, {}))

UnpinReads(c) ==
    \E v \in waitsFor : ~Keeps(v) /\ Begins(c, Subtraction({}, {v}))

SubtractCommits(c) ==
    /\ Ends(c, "subtract")
    /\ LET t == collector[c]
           left == blob.references - Cardinality(t.files)
           conflicts ==
               \/ ~(t.files \subseteq drops) \/ ~(t.unpinned \subseteq waitsFor)
               \/ t.unpinned \cap blob.indexed # {} /\ blob.replaced > t.version
               \/ t.last /\ blob.changed > t.version /\ Fault # "release does not conflict"
               \/ ~t.last /\ t.files # {} /\ (blob.replaced > t.version \/ (left < 1 /\ Fault # "no bound"))
       IN IF conflicts
          THEN UNCHANGED <<clock, drops, blob, waitsFor>>
          ELSE /\ Tick
               /\ drops' = drops \ t.files
               /\ waitsFor' = (waitsFor \ t.unpinned) \cup (IF t.last THEN t.pin ELSE {})
               /\ blob' = IF t.last
                          THEN [released |-> t.pin = {}, references |-> 0, lastUse |-> t.lastUse,
                                changed |-> clock + 1, replaced |-> clock + 1, indexed |-> t.pin]
                          ELSE IF t.files = {} THEN blob
                          ELSE [blob EXCEPT !.references = left, !.lastUse = Max({@, t.lastUse}), !.changed = clock + 1]
    /\ UNCHANGED horizon

Next ==
    \/ \E f \in Files : Delete(f)
    \/ CloneReads \/ CloneCommits
    \/ SnapshotReads \/ SnapshotCommits \/ Retire
    \/ \E c \in Collectors :
        AdvanceReads(c) \/ AdvanceCommits(c) \/ SubtractReads(c) \/ UnpinReads(c) \/ SubtractCommits(c)

Spec == Init /\ [][Next]_vars

\* No version whose extents can be read refers to a released blob.
NeverEarly == blob.released => \A v \in 1..clock : Keeps(v) => ~RefersAt(v)

\* The extents of a snapshot can be read until it is retired.
SnapshotsAreKept == \A v \in Pins : Keeps(v)

\* When the files and the snapshot are gone and the collectors have nothing left to do, the blob has been released.
NoLeak == ~ENABLED Next => blob.released
=============================================================================
