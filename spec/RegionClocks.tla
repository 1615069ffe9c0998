---------------------------- MODULE RegionClocks ----------------------------
(* Each region has timestamps of its own leader, and a statement reads all regions at one version.

   last          the newest timestamp that the oracle of a region has handed out or passed by   TimestampOracle, Horizon
   underWay      timestamps of commits that are not durable yet                                 CommitSequencer
   statement     its version, the regions that it has yet to ask for theirs, and yet to read    RoutedView, ReplicaKv
   read          the newest version at which a region was read
   acknowledged  the newest version that any client was told of
   change        the versions that it has asked for, and the regions that it has yet to ask     ClusterClock

   Wall clocks step to anywhere between two looks. *)
EXTENDS Naturals

CONSTANTS Regions, MaxTime,
          Fault   \* "none", or what is done wrong.

VARIABLES last, underWay, statement, read, acknowledged, change
vars == <<last, underWay, statement, read, acknowledged, change>>

Times == 1..MaxTime
Max(a, b) == IF a > b THEN a ELSE b
Oldest(r) == CHOOSE t \in underWay[r] : \A other \in underWay[r] : t <= other
Idle == [version |-> 0, least |-> 0, toAsk |-> {}, toRead |-> {}]

Init == /\ last = [r \in Regions |-> 0]
        /\ underWay = [r \in Regions |-> {}]
        /\ statement = Idle
        /\ read = [r \in Regions |-> 0]
        /\ acknowledged = 0
        /\ change = Idle

Present(r, now) == IF underWay[r] = {} THEN Max(last[r], now) ELSE Oldest(r) - 1

BeginChange(r) ==
    /\ change = Idle
    /\ change' = [version |-> 0, least |-> acknowledged, toRead |-> {r},
                  toAsk |-> IF Fault = "own clock" THEN {} ELSE Regions \ {r}]
    /\ UNCHANGED <<last, underWay, statement, read, acknowledged>>

Sync(r, now) ==
    /\ r \in change.toAsk
    /\ change' = [change EXCEPT !.version = Max(@, Present(r, now)), !.toAsk = @ \ {r}]
    /\ last' = [last EXCEPT ![r] = Max(@, Present(r, now))]
    /\ UNCHANGED <<underWay, statement, read, acknowledged>>

Commit(r, now) ==
    LET ts == IF Fault = "wall clock" THEN now ELSE Max(Max(last[r], change.version) + 1, now)
    IN  /\ change.toAsk = {} /\ r \in change.toRead
        /\ ts \in Times
        /\ underWay' = [underWay EXCEPT ![r] = @ \union {ts}]
        /\ last' = [last EXCEPT ![r] = Max(@, ts)]
        /\ change' = Idle
        /\ UNCHANGED <<statement, read, acknowledged>>

Acknowledge(r) ==
    /\ underWay[r] # {}
    /\ underWay' = [underWay EXCEPT ![r] = @ \ {Oldest(r)}]
    /\ acknowledged' = Max(acknowledged, Oldest(r))
    /\ UNCHANGED <<last, statement, read, change>>

Begin == /\ statement = Idle
         /\ \E asked \in IF Fault = "one clock" THEN {{r} : r \in Regions} ELSE {Regions} :
               statement' = [version |-> 0, least |-> acknowledged, toAsk |-> asked, toRead |-> Regions]
         /\ UNCHANGED <<last, underWay, read, acknowledged, change>>

(* The present version of a region is just below its oldest commit under way. Its leader goes on above what it is told of. *)
Ask(r, now) ==
    LET passed == Max(last[r], statement.version)
        present == IF underWay[r] = {} THEN Max(passed, now) ELSE Oldest(r) - 1
    IN  /\ r \in statement.toAsk
        /\ statement' = [statement EXCEPT !.version = Max(@, present), !.toAsk = @ \ {r}]
        /\ last' = [last EXCEPT ![r] = Max(passed, present)]
        /\ UNCHANGED <<underWay, read, acknowledged, change>>

(* Waits for commits under way at or below the version; what comes later gets a greater one. *)
Read(r) ==
    /\ statement.toAsk = {} /\ r \in statement.toRead
    /\ \A t \in underWay[r] : t > statement.version
    /\ read' = [read EXCEPT ![r] = Max(@, statement.version)]
    /\ last' = IF Fault = "still clock" THEN last ELSE [last EXCEPT ![r] = Max(@, statement.version)]
    /\ statement' = IF statement.toRead = {r} THEN Idle ELSE [statement EXCEPT !.toRead = @ \ {r}]
    /\ UNCHANGED <<underWay, acknowledged, change>>

Next == \/ Begin
        \/ \E r \in Regions : \/ Read(r) \/ BeginChange(r) \/ Acknowledge(r)
                              \/ \E now \in Times : Ask(r, now) \/ Sync(r, now) \/ Commit(r, now)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
New(r) == underWay'[r] \ underWay[r]

(* No commit comes at or below a version that was read in its region. *)
ReadsAreFinal == [][\A r \in Regions : \A t \in New(r) : t > read[r]]_vars

(* A statement sees all that was acknowledged before it began. *)
StatementsFollow == statement.toAsk = {} => statement.version >= statement.least

(* A change commits above all that were acknowledged before it began, in any region. *)
ChangesFollow == [][\A r \in Regions : \A t \in New(r) : t > change.least]_vars
=============================================================================
