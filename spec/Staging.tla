------------------------------ MODULE Staging ------------------------------
(* A large transaction stages one segment for each key, and one ordinary commit decides it. Small writers, a reader, a leader that aborts after a     *)
(* missed heartbeat, late duplicates of stage requests and the safe point run beside it. Every key is a counter. The large transaction adds Large to *)
(* each, and a small writer adds 1. Ordinary commits are atomic steps here; Percolator shows that they are.                                         *)
EXTENDS Naturals, FiniteSets
CONSTANTS Keys, MaxWrites, Fault
VARIABLES clock, versions, segment, staged, commitTs, aborted, collected, writer, writes, read
vars == <<clock, versions, segment, staged, commitTs, aborted, collected, writer, writes, read>>

Large == 10
None == [state |-> "none", value |-> 0]
Idle == [key |-> "none"]
Newest(k, at) == CHOOSE v \in versions[k] : v.ts <= at /\ \A w \in versions[k] : w.ts <= at => w.ts <= v.ts
\* What the commit key's record says. The collector may have removed it.
Committed == commitTs > 0 /\ ~collected

Init == /\ clock = 0 /\ versions = [k \in Keys |-> {[ts |-> 0, value |-> 0]}] /\ segment = [k \in Keys |-> None] /\ staged = {}
        /\ commitTs = 0 /\ aborted = FALSE /\ collected = FALSE /\ writer = Idle /\ writes = [k \in Keys |-> {}] /\ read = {}

\* A request can arrive at any time, also again. Its segment blocks new writers before it is validated.
Reserve(k) == /\ segment[k] = None /\ ~collected
              /\ segment' = [segment EXCEPT ![k] = [state |-> "reserved", value |-> 0]]
              /\ UNCHANGED <<clock, versions, staged, commitTs, aborted, collected, writer, writes, read>>
Validate(k) == /\ segment[k].state = "reserved"
               /\ writer.key # k \/ Fault = "no barrier"
               /\ IF commitTs > 0 /\ (\E v \in versions[k] : v.ts = commitTs) /\ Fault # "duplicate"
                  THEN segment' = [segment EXCEPT ![k] = None] /\ UNCHANGED staged
                  ELSE /\ segment' = [segment EXCEPT ![k] = [state |-> "stored", value |-> Newest(k, clock).value + Large]]
                       /\ staged' = staged \cup {k}
               /\ UNCHANGED <<clock, versions, commitTs, aborted, collected, writer, writes, read>>
Commit == /\ staged = Keys /\ commitTs = 0 /\ (~aborted \/ Fault = "abort unchecked")
          /\ clock' = clock + 1 /\ commitTs' = clock + 1
          /\ UNCHANGED <<versions, segment, staged, aborted, collected, writer, writes, read>>
\* A lease can expire although the node is alive.
Abort == /\ ~Committed /\ ~aborted /\ aborted' = TRUE
         /\ UNCHANGED <<clock, versions, segment, staged, commitTs, collected, writer, writes, read>>
Resolve(k) == /\ segment[k].state = "stored" /\ (Committed \/ aborted)
              /\ versions' = IF Committed
                             THEN [versions EXCEPT ![k] = {v \in @ : v.ts # commitTs} \cup {[ts |-> commitTs, value |-> segment[k].value]}]
                             ELSE versions
              /\ segment' = [segment EXCEPT ![k] = None]
              /\ UNCHANGED <<clock, staged, commitTs, aborted, collected, writer, writes, read>>
Collect == /\ Committed /\ ((\A k \in Keys : segment[k] = None) \/ Fault = "safe point")
           /\ collected' = TRUE
           /\ UNCHANGED <<clock, versions, segment, staged, commitTs, aborted, writer, writes, read>>

\* A small writer checks for segments and reads under its latch, and writes in a later step.
Latch(k) == /\ writer = Idle /\ clock < MaxWrites /\ (segment[k] = None \/ Fault = "writer passes")
            /\ writer' = [key |-> k, value |-> Newest(k, clock).value + 1]
            /\ UNCHANGED <<clock, versions, segment, staged, commitTs, aborted, collected, writes, read>>
Write == /\ writer # Idle /\ clock' = clock + 1 /\ writer' = Idle
         /\ versions' = [versions EXCEPT ![writer.key] = @ \cup {[ts |-> clock + 1, value |-> writer.value]}]
         /\ writes' = [writes EXCEPT ![writer.key] = @ \cup {clock + 1}]
         /\ UNCHANGED <<segment, staged, commitTs, aborted, collected, read>>

Value(k, at) == IF segment[k].state = "stored" /\ Committed /\ commitTs <= at /\ Fault # "reader passes"
                THEN segment[k].value ELSE Newest(k, at).value
Read(k, at) == /\ read = {} /\ read' = {[key |-> k, at |-> at, value |-> Value(k, at)]}
               /\ UNCHANGED <<clock, versions, segment, staged, commitTs, aborted, collected, writer, writes>>

Next == \/ Commit \/ Abort \/ Collect \/ Write
        \/ \E k \in Keys : Reserve(k) \/ Validate(k) \/ Resolve(k) \/ Latch(k) \/ \E at \in 0..clock : Read(k, at)
Spec == Init /\ [][Next]_vars

\* A read has every commit up to its version exactly once, and no later step changes that.
ReadsAreExact == \A r \in read :
    r.value = Cardinality({ts \in writes[r.key] : ts <= r.at}) + (IF commitTs > 0 /\ commitTs <= r.at THEN Large ELSE 0)
=============================================================================
