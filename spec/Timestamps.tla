----------------------------- MODULE Timestamps -----------------------------
(* The root issues timestamps below a durable fence, and marks the topics that commits announce. Each node has one request in flight for all of
   its callers. Responses may be lost, and a deposed root may not know that it was deposed. There is one topic.

   fence     the durable bound of timestamps
   roots     per term: the last timestamp issued, the bound that this root knows, and its mark of the topic
   callers   per caller: its state, the timestamp that it received, and the highest one that anybody had received before it began
   flight    per node: the request in flight and, once the root has served it, the response
   known     per node: the last timestamp received, and the topic's mark
   accepted  the commits that passed the check of the topic; each was evaluated on the settings at its version `since` *)
EXTENDS Naturals, FiniteSets

CONSTANTS Callers,     \* Numbers. Caller c runs on node c % 2.
          Announcers,  \* The callers that announce the topic. All callers require that it is unchanged.
          Terms, Losses, Fault

VARIABLES fence, term, roots, callers, flight, known, accepted, losses
vars == <<fence, term, roots, callers, flight, known, accepted, losses>>

Nodes == {0, 1}
Max(S) == IF S = {} THEN 0 ELSE CHOOSE x \in S : \A y \in S : y <= x
NoFlight == [for |-> {}, first |-> 0, mark |-> 0]
Received == Max({callers[c].ts : c \in Callers})

Init == /\ fence = 0 /\ term = 1 /\ accepted = {} /\ losses = 0
        /\ roots = [t \in 1..Terms |-> [last |-> 0, bound |-> 0, mark |-> 0]]
        /\ callers = [c \in Callers |-> [state |-> "new", ts |-> 0, after |-> 0, since |-> 0]]
        /\ flight = [n \in Nodes |-> NoFlight]
        /\ known = [n \in Nodes |-> [ts |-> 0, mark |-> 0]]

(* A caller waits for the next request. It does not share the one in flight. *)
Begin(c) ==
    /\ callers[c].state = "new"
    /\ callers' = [callers EXCEPT ![c].state = "waiting", ![c].after = Received, ![c].since = known[c % 2].ts]
    /\ UNCHANGED <<fence, term, roots, flight, known, accepted, losses>>

Waiting(n) == {c \in Callers : c % 2 = n /\ callers[c].state = "waiting"}

Send(n) ==
    /\ flight[n] = NoFlight /\ Waiting(n) # {}
    /\ flight' = [flight EXCEPT ![n].for = Waiting(n)]
    /\ UNCHANGED <<fence, term, roots, callers, known, accepted, losses>>

Position(c, batch) == Cardinality({d \in batch : d < c})

(* The response carries the mark as it was before this request. One spare timestamp follows those of the callers. *)
Issue(n, t) ==
    LET batch == flight[n].for
        first == roots[t].last + 1
        last == first + Cardinality(batch)
        mark == Max({roots[t].mark} \union {first + Position(c, batch) : c \in batch \intersect Announcers})
        extends == t = term /\ Fault # "no fence"
    IN  /\ batch # {} /\ flight[n].first = 0
        /\ t = term \/ (t < term /\ Fault = "no lease" /\ last <= roots[t].bound)
        /\ fence' = IF extends /\ last > fence THEN last + 2 ELSE fence
        /\ roots' = [roots EXCEPT ![t] = [last |-> last, bound |-> IF t = term THEN fence' ELSE @.bound,
                                          mark |-> IF Fault = "mark at commit" THEN @.mark ELSE mark]]
        /\ flight' = [flight EXCEPT ![n].first = first, ![n].mark = IF Fault = "own mark hides" THEN mark ELSE roots[t].mark]
        /\ UNCHANGED <<term, callers, known, accepted, losses>>

(* The node applies the request's own announcements in timestamp order. *)
Respond(n) ==
    LET f == flight[n]
        late == IF Fault = "shared request" THEN Waiting(n) \ f.for ELSE {}
        Ts(c) == f.first + IF c \in f.for THEN Position(c, f.for) ELSE Cardinality(f.for)
        Own(c) == IF Fault = "batch unmarked" THEN {} ELSE {Ts(d) : d \in {e \in f.for \intersect Announcers : e < c}}
        Before(c) == IF Fault = "own mark hides" /\ f.mark >= Ts(c) THEN 0 ELSE Max({f.mark} \union Own(c))
        own == {Ts(d) : d \in f.for \intersect Announcers}
    IN  /\ f.first # 0
        /\ callers' = [c \in Callers |-> IF c \in f.for \union late THEN [callers[c] EXCEPT !.state = "done", !.ts = Ts(c)] ELSE callers[c]]
        /\ accepted' = accepted \union {c \in f.for : Before(c) <= callers[c].since}
        /\ known' = [known EXCEPT ![n] = [ts |-> f.first + Cardinality(f.for), mark |-> Max({@.mark, f.mark} \union own)]]
        /\ roots' = IF Fault = "mark at commit" THEN [roots EXCEPT ![term].mark = Max({@} \union own)] ELSE roots
        /\ flight' = [flight EXCEPT ![n] = NoFlight]
        /\ UNCHANGED <<fence, term, losses>>

Lose(n) ==
    /\ flight[n].first # 0 /\ losses < Losses /\ losses' = losses + 1
    /\ flight' = [flight EXCEPT ![n] = NoFlight]
    /\ UNCHANGED <<fence, term, roots, callers, known, accepted>>

(* A node must not use a version from another node before the root has told it the marks up to that version. *)
Adopt(n) ==
    /\ Fault = "foreign version" /\ known[n].ts < Received
    /\ known' = [known EXCEPT ![n].ts = Received]
    /\ UNCHANGED <<fence, term, roots, callers, flight, accepted, losses>>

(* A new root has no marks, so it marks every topic at the fence. *)
Elect ==
    /\ term < Terms /\ term' = term + 1
    /\ roots' = [roots EXCEPT ![term + 1] = [last |-> fence, bound |-> fence, mark |-> IF Fault = "marks forgotten" THEN 0 ELSE fence]]
    /\ UNCHANGED <<fence, callers, flight, known, accepted, losses>>

Next == \/ Elect
        \/ \E c \in Callers : Begin(c)
        \/ \E n \in Nodes : Send(n) \/ Respond(n) \/ Lose(n) \/ Adopt(n) \/ \E t \in 1..Terms : Issue(n, t)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
Done == {c \in Callers : callers[c].state = "done"}
Changes == {callers[c].ts : c \in accepted \intersect Announcers}

(* A timestamp is unique, and above every one that was received before it was requested. *)
Ordered == \A c \in Done : callers[c].ts > callers[c].after /\ \A d \in Done \ {c} : callers[d].ts # callers[c].ts

(* No commit rests on settings older than its timestamp. *)
SettingsAreCurrent == \A c \in accepted : \A ts \in Changes : ~(callers[c].since < ts /\ ts < callers[c].ts)

(* The contract of lastChange: no change is hidden between a node's mark and a version that it uses. *)
MarksAreComplete == \A n \in Nodes : \A ts \in Changes : ~(known[n].mark < ts /\ ts <= known[n].ts)
=============================================================================
