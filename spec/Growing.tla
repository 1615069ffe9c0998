------------------------------ MODULE Growing ------------------------------
(* The database of one machine gets further voters, and whoever loses his disk is replaced under a new id.

   voters  committed changes of who votes, each [now, before]; with somebody in `before` it takes a majority of both   Membership
   has     how many of them a node has on its disk
   term    the newest term that a node has promised to follow, on the same disk
   leads   the term in which a node leads; 0 when it does not, or knows that it does so no more
   lost    nodes whose disk is gone                                                                                    MemberReplacement

   A change counts for a node when it knows that it is committed, so it may still go by the one before. What is not committed is left out. *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Ids, MaxChanges, MaxTerm,
          Fault    \* "none", or what is done wrong.

VARIABLES voters, has, term, leads, lost
vars == <<voters, has, term, leads, lost>>

Last == voters[Len(voters)]
Used == UNION {voters[i].now : i \in 1..Len(voters)}
IsMajority(some, all) == all = {} \/ 2 * Cardinality(some \cap all) > Cardinality(all)
Decide(some, change) == IsMajority(some, change.now) /\ IsMajority(some, change.before)
Running == Ids \ lost
Votes(change) == SUBSET (Running \cap (change.now \union change.before))

Init == /\ voters = <<[now |-> {1}, before |-> {}]>>
        /\ has = [n \in Ids |-> IF n = 1 THEN 1 ELSE 0]
        /\ term = [n \in Ids |-> 0]
        /\ leads = [n \in Ids |-> 0]
        /\ lost = {}

(* Those vote who have promised no such term yet and have no more than the candidate. An empty replica votes, too. *)
Elect(n) == \E known \in {has[n] - 1, has[n]} \cap 1..Len(voters) : \E some \in Votes(voters[known]) :
    LET next == term[n] + 1
    IN  /\ next <= MaxTerm /\ n \in some
        /\ Decide(some, voters[known])
        /\ \A v \in some : (v = n \/ term[v] < next) /\ has[v] <= has[n]
        /\ term' = [v \in Ids |-> IF v \in some THEN next ELSE term[v]]
        /\ leads' = [v \in Ids |-> IF v = n THEN next ELSE IF v \in some THEN 0 ELSE leads[v]]
        /\ UNCHANGED <<voters, has, lost>>

(* Whom a leader can have store something. *)
Follow(some, n) == some \subseteq Running /\ \A v \in some : term[v] <= leads[n]
Stored(some, n, count) == /\ has' = [v \in Ids |-> IF v \in some THEN count ELSE has[v]]
                          /\ term' = [v \in Ids |-> IF v \in some THEN leads[n] ELSE term[v]]
                          /\ leads' = [v \in Ids |-> IF v \in some /\ v # n THEN 0 ELSE leads[v]]

(* A learner, or a voter that was away, gets what the leader has. Learners come in the order of their ids. *)
Copy(n, to) == /\ leads[n] # 0 /\ to # n /\ has[to] < has[n]
               /\ IF to \in Used THEN TRUE ELSE to - 1 \in Used \/ has[to - 1] > 0
               /\ Follow({to}, n) /\ Stored({to}, n, has[n])
               /\ UNCHANGED <<voters, lost>>

(* One change at a time: a joint one ends first, then a lost voter is replaced, then further ones come until there are three.
   With three an entry changes nobody. *)
Due == IF Last.before # {} THEN {[now |-> Last.now, before |-> {}]}
       ELSE LET new == {n \in Running \ Used : has[n] > 0}
                gone == Last.now \cap lost
            IN  IF gone # {} THEN {[now |-> (Last.now \ gone) \union {n}, before |-> Last.now] : n \in new}
                ELSE IF Cardinality(Last.now) >= 3 THEN {Last}
                ELSE {[now |-> Last.now \union {n}, before |-> {}] : n \in new}
                     \union {[now |-> Last.now \union {n, m}, before |-> IF Fault = "not joint" THEN {} ELSE Last.now] : n, m \in new}

Change(n) ==
    /\ leads[n] # 0 /\ has[n] = Len(voters) /\ Len(voters) < MaxChanges
    /\ \E change \in Due, some \in Votes(Last) :
          /\ Follow(some, n) /\ Decide(some, Last)
          /\ voters' = Append(voters, change)
          /\ Stored(some \union {n}, n, Len(voters) + 1)
    /\ UNCHANGED lost

(* One of three may lose its disk, and the next one when that is replaced. *)
Lose(n) == /\ Last.before = {} /\ n \in Last.now /\ Cardinality(Last.now) = 3 /\ Last.now \cap lost = {}
           /\ lost' = lost \union {n}
           /\ has' = [has EXCEPT ![n] = 0]
           /\ term' = [term EXCEPT ![n] = 0]
           /\ leads' = [leads EXCEPT ![n] = 0]
           /\ UNCHANGED voters

(* Its machine comes back with an empty disk. The cluster refuses the id, so it joins as a new one. *)
Return(n) == /\ Fault = "old id" /\ n \in lost
             /\ lost' = lost \ {n}
             /\ UNCHANGED <<voters, has, term, leads>>

Next == \E n \in Ids : \/ Elect(n) \/ Change(n) \/ Lose(n) \/ Return(n)
                       \/ \E to \in Ids : Copy(n, to)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Any two majorities meet: whoever does not have all that was committed finds none for anything else. *)
MajoritiesMeet == \A n \in Running :
    leads[n] # 0 /\ has[n] < Len(voters) =>
        ~\E known \in {has[n] - 1, has[n]} \cap 1..Len(voters) : \E some \in Votes(voters[known]) : Follow(some, n) /\ Decide(some, voters[known])
=============================================================================
