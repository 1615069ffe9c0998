---------------------------- MODULE Speculation ----------------------------
(* One change starts at its node's last known version. It reads a row that it does not write, and a value that the node caches under a topic.
   Meanwhile the row gets commits of this leader, of other leaders, and of transactions whose home is another region. *)
EXTENDS Naturals
CONSTANTS MaxVersion, Fault

VARIABLES clock,     \* the root's last timestamp
          known,     \* the last timestamp that the node has received
          row,       \* the version of the last acknowledged commit of the row
          topic,     \* the same for the cached value
          lock,      \* whether an acknowledged commit of the row is still a lock
          resolved,  \* the newest commit whose lock this leadership has removed
          first,     \* the first timestamp of this leadership
          leads,
          call       \* its phase, its version, and the commits that were acknowledged before it arrived
vars == <<clock, known, row, topic, lock, resolved, first, leads, call>>

Never == MaxVersion + 1
Tick == clock < MaxVersion /\ clock' = clock + 1
Enter(phase) == call' = [call EXCEPT !.phase = phase]

Init == /\ clock = 0 /\ known = 0 /\ row = 0 /\ topic = 0 /\ lock = FALSE /\ resolved = 0 /\ first = Never /\ leads = TRUE
        /\ call = [phase |-> "none", at |-> 0, row |-> 0, topic |-> 0]

Learn == known' = clock /\ UNCHANGED <<clock, row, topic, lock, resolved, first, leads>>
OwnCommit == /\ leads /\ ~lock /\ Tick /\ known' = clock' /\ row' = clock'
             /\ first' = IF first = Never THEN clock' ELSE first
             /\ UNCHANGED <<topic, lock, resolved, leads>>
OtherLeadersCommit == ~leads /\ ~lock /\ Tick /\ row' = clock' /\ UNCHANGED <<known, topic, lock, resolved, first, leads>>
ForeignCommit == ~lock /\ Tick /\ row' = clock' /\ lock' = TRUE /\ UNCHANGED <<known, topic, resolved, first, leads>>
Resolve == /\ lock /\ lock' = FALSE /\ resolved' = IF leads THEN row ELSE resolved
           /\ UNCHANGED <<clock, known, row, topic, first, leads>>
Announce == Tick /\ topic' = clock' /\ UNCHANGED <<known, row, lock, resolved, first, leads>>
Depose == leads /\ leads' = FALSE /\ UNCHANGED <<clock, known, row, topic, lock, resolved, first>>
Elect == ~leads /\ leads' = TRUE /\ first' = Never /\ resolved' = 0 /\ UNCHANGED <<clock, known, row, topic, lock>>

Arrive == call.phase = "none" /\ call' = [phase |-> "arrived", at |-> known, row |-> row, topic |-> topic]
CheckLocks == /\ call.phase = "arrived"
              /\ leads \/ Fault = "no lease"
              /\ ~lock \/ Fault = "locks ignored"
              /\ Enter("unlocked")
CheckVersions == /\ call.phase = "unlocked"
                 /\ resolved <= call.at \/ Fault = "resolutions ignored"
                 /\ first <= call.at \/ Fault = "earlier leaders ignored"
                 /\ Enter("read")
\* The response with the commit's timestamp has all marks.
Commit == call.phase = "read" /\ (topic <= call.at \/ Fault = "topics ignored") /\ Enter("answered")
Reject == call.phase = "read" /\ Fault = "rejection is final" /\ Enter("answered")
\* After a failed check, a rejection or an empty result, the change runs at a new version.
Rerun == call.phase \in {"arrived", "unlocked", "read"} /\ call' = [call EXCEPT !.phase = "answered", !.at = clock]

Next == \/ /\ Learn \/ OwnCommit \/ OtherLeadersCommit \/ ForeignCommit \/ Resolve \/ Announce \/ Depose \/ Elect
           /\ UNCHANGED call
        \/ /\ Arrive \/ CheckLocks \/ CheckVersions \/ Commit \/ Reject \/ Rerun
           /\ UNCHANGED <<clock, known, row, topic, lock, resolved, first, leads>>
Spec == Init /\ [][Next]_vars

SeesAcknowledged == call.phase = "answered" => call.row <= call.at /\ call.topic <= call.at
=============================================================================
