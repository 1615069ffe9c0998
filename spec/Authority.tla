----------------------------- MODULE Authority -----------------------------
(* The authority of one subtree. A change is checked against the row of the mount as its transaction reads it, and commits later. An   *)
(* acquisition is two transactions: one stops the writers, the next takes the version that it reads for the era. Clients can be late.  *)
EXTENDS Naturals
CONSTANTS Clients, MaxVersion, Fault
VARIABLES version,   \* of the last commit
          row,       \* the authority, with the version at which it was put
          token,     \* the era that each client believes to have
          txn,       \* what each client has read and not committed yet
          writes     \* the committed changes of the subtree
vars == <<version, row, token, txn, writes>>
Nobody == "nobody"
Idle == [kind |-> "idle", read |-> 0, of |-> 0]

Init == /\ version = 1
        /\ row = [owner |-> Nobody, era |-> 0, successor |-> Nobody, at |-> 1]
        /\ token = [c \in Clients |-> 0]
        /\ txn = [c \in Clients |-> Idle]
        /\ writes = {}

Commit == version < MaxVersion /\ version' = version + 1
Put(owner, era, successor) == Commit /\ row' = [owner |-> owner, era |-> era, successor |-> successor, at |-> version + 1]
Holds(c) == row.era = token[c] /\ row.successor = Nobody
MayAcquire(c) == c \in {row.owner, row.successor} \/ {row.owner, row.successor} = {Nobody}
Begin(c, kind) == txn' = [txn EXCEPT ![c] = [kind |-> kind, read |-> version, of |-> row.at]] /\ UNCHANGED <<version, row, token, writes>>
End(c) == txn' = [txn EXCEPT ![c] = Idle]

BeginWrite(c) == Holds(c) /\ Begin(c, "write")
CommitWrite(c) == /\ txn[c].kind = "write"
                  /\ txn[c].of = row.at \/ Fault = "unchecked"
                  /\ Commit /\ End(c)
                  /\ writes' = writes \cup {[era |-> token[c], at |-> version + 1]}
                  /\ UNCHANGED <<row, token>>
Stop(c) == MayAcquire(c) /\ Put(row.owner, row.era, c) /\ UNCHANGED <<token, txn, writes>>
Seize(c) == Put(Nobody, 0, c) /\ UNCHANGED <<token, txn, writes>>
HandOver(c, to) == token[c] # 0 /\ Holds(c) /\ Put(row.owner, row.era, to) /\ UNCHANGED <<token, txn, writes>>
BeginEra(c) == (row.successor = c \/ (Fault = "unstopped" /\ MayAcquire(c))) /\ Begin(c, "era")
CommitEra(c) == /\ txn[c].kind = "era" /\ txn[c].of = row.at
                /\ Put(c, txn[c].read, Nobody) /\ End(c)
                /\ token' = [token EXCEPT ![c] = txn[c].read]
                /\ UNCHANGED writes

Next == \E c \in Clients : \/ BeginWrite(c) \/ CommitWrite(c) \/ Stop(c) \/ Seize(c) \/ BeginEra(c) \/ CommitEra(c)
                           \/ \E to \in Clients : HandOver(c, to)
Spec == Init /\ [][Next]_vars

\* No two clients have one era.
Primacy == \A a, b \in Clients : token[a] = token[b] => a = b \/ token[a] = 0
\* As a version, an era has all changes of earlier eras and none of its own or later ones.
Inheritance == \A c \in Clients, w \in writes : (w.era < token[c]) <=> (w.at <= token[c])
\* Only the present era writes, and nobody during a hand-over.
Silence == [][\A w \in writes' \ writes : w.era = row.era /\ row.successor = Nobody]_vars
=============================================================================
