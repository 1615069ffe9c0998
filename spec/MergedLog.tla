------------------------------ MODULE MergedLog ------------------------------
(* A watcher reads the change logs of all regions up to one version, while regions split and merge. A commit is logged at the first key of its home
   region. Logs are never copied, so a region serves every log in its range. Percolator shows that one region's answer is final.

   starts   the first keys of the regions
   logs     the versions that are logged at each key
   cached   the watcher's routes
   next     the first key that the watcher has not covered, or 0 before it begins
   last     the version up to which it reads
   seen     how often it has collected each version *)
EXTENDS Naturals

CONSTANTS Keys, Commits, Changes, Fault   \* The keys are 1..Keys; Changes bounds the splits and merges.

VARIABLES starts, logs, clock, changes, cached, next, last, seen
vars == <<starts, logs, clock, changes, cached, next, last, seen>>

Start(among, k) == CHOOSE s \in among : s <= k /\ \A o \in among : o <= k => o <= s
End(among, k) == CHOOSE e \in among \union {Keys + 1} : e > k /\ \A o \in among : o > k => e <= o

Init == /\ starts \in {s \union {1} : s \in SUBSET (2..Keys)} /\ cached = starts
        /\ logs = [k \in 1..Keys |-> {}] /\ clock = 0 /\ changes = 0
        /\ next = 0 /\ last = 0 /\ seen = [v \in 1..Commits |-> 0]

Commit(s) == /\ clock < Commits /\ clock' = clock + 1 /\ logs' = [logs EXCEPT ![s] = @ \union {clock + 1}]
             /\ UNCHANGED <<starts, changes, cached, next, last, seen>>

SplitOrMerge(k) == /\ changes < Changes /\ changes' = changes + 1
                   /\ starts' = IF k \in starts THEN starts \ {k} ELSE starts \union {k}
                   /\ UNCHANGED <<logs, clock, cached, next, last, seen>>

Begin == next = 0 /\ next' = 1 /\ last' = clock /\ UNCHANGED <<starts, logs, clock, changes, cached, seen>>

(* The watcher continues at the end of the range that the region reports, not at the end of its cached route. *)
Read ==
    /\ next \in 1..Keys
    /\ LET first == Start(starts, next)
           served == IF Fault = "own log only" THEN {first} ELSE first..(End(starts, next) - 1)
           found == {v \in UNION {logs[k] : k \in served} : v <= last}
       IN  seen' = [v \in 1..Commits |-> IF v \notin found THEN seen[v] ELSE IF Fault = "duplicates" THEN seen[v] + 1 ELSE 1]
    /\ next' = End(IF Fault = "cached ranges" THEN cached ELSE starts, next)
    /\ UNCHANGED <<starts, logs, clock, changes, cached, last>>

Next == Begin \/ Read \/ (\E s \in starts : Commit(s)) \/ \E k \in 2..Keys : SplitOrMerge(k)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
EachChangeOnce == next = Keys + 1 => \A v \in 1..last : seen[v] = 1
=============================================================================
