-------------------------- MODULE DirectoryLeases --------------------------
(* One directory, one holder with its kernel, and a writer that stands for all other clients. Messages are lost or late, any process may pause for
   any time, and the server crashes. Each time is a number of remaining ticks. The only assumption is that the kernel installs a reply within Margin.

   version   the visible state of the directory
   server    the run of the server, whether it knows the holder, the holder's time, and the grace after a crash      LeaseTable, LeaseMarker
   lease     the server's record of the lease                                                                        Holder.Lease
   writer    whether a commit is in the gate                                                                         DirectoryLeases.enter
   client    the run in which the holder has registered, and its valid time                                          LeaseRenewals
   copy      the holder's copy                                                                                       DirectoryCopy
   reply     a reply that the kernel has not installed yet                                                           NameLoan
   kernel    the name that the kernel has cached
   renewal, load, releases   the messages in flight *)
EXTENDS Integers

CONSTANTS Term, Margin, MaxVersion, MaxId, MaxRun,
          Fault   \* "none", or the rule that is broken.

VARIABLES version, server, lease, writer, client, copy, reply, kernel, renewal, load, releases
vars == <<version, server, lease, writer, client, copy, reply, kernel, renewal, load, releases>>

Max(a, b) == IF a > b THEN a ELSE b
Less(t) == Max(t - 1, 0)
NoLease == [id |-> 0, recalled |-> FALSE, deadline |-> 0]
NoReply == [ttl |-> 0, version |-> 0, age |-> 0]
NoName == [ttl |-> 0, version |-> 0]
NoRenewal == [state |-> "none", run |-> 0, valid |-> 0, recalled |-> 0]
NoLoad == [state |-> "none", run |-> 0, id |-> 0, version |-> 0]

Init == /\ version = 0 /\ writer = FALSE /\ lease = NoLease
        /\ server = [run |-> 1, knows |-> FALSE, expiry |-> 0, grace |-> 0]
        /\ client = [run |-> 0, valid |-> 0]
        /\ copy = [state |-> "none", id |-> 0, version |-> 0]
        /\ reply = NoReply /\ kernel = NoName /\ renewal = NoRenewal /\ load = NoLoad /\ releases = {}

(* The holder counts its time from the moment when it has sent the renewal. *)
Tick == /\ reply.ttl > 0 => reply.age < Margin
        /\ server' = [server EXCEPT !.expiry = Less(@), !.grace = Less(@)]
        /\ lease' = [lease EXCEPT !.deadline = Less(@)]
        /\ client' = [client EXCEPT !.valid = Less(@)]
        /\ renewal' = IF Fault = "time-from-response" THEN renewal ELSE [renewal EXCEPT !.valid = Less(@)]
        /\ reply' = IF reply.ttl > 0 THEN [reply EXCEPT !.age = @ + 1] ELSE reply
        /\ kernel' = IF kernel.ttl > 1 THEN [kernel EXCEPT !.ttl = @ - 1] ELSE NoName
        /\ UNCHANGED <<version, writer, copy, load, releases>>

-----------------------------------------------------------------------------
Enter == /\ ~writer /\ version < MaxVersion /\ server.grace = 0
         /\ writer' = TRUE
         /\ lease' = IF lease.id # 0 /\ ~lease.recalled /\ Fault # "no-recall"
                     THEN [lease EXCEPT !.recalled = TRUE, !.deadline = server.expiry] ELSE lease
         /\ UNCHANGED <<version, server, client, copy, reply, kernel, renewal, load, releases>>

Commit == /\ writer /\ lease.deadline = 0
          /\ writer' = FALSE /\ version' = version + 1
          /\ UNCHANGED <<server, lease, client, copy, reply, kernel, renewal, load, releases>>

Crash == /\ server.run < MaxRun
         /\ server' = [run |-> server.run + 1, knows |-> FALSE, expiry |-> 0, grace |-> IF Fault = "no-grace" THEN 0 ELSE Term]
         /\ lease' = NoLease /\ writer' = FALSE /\ releases' = {}
         /\ UNCHANGED <<version, client, copy, reply, kernel, renewal, load>>

(* The response has run 0 if the server does not know the holder. *)
Renew == /\ renewal.state = "sent"
         /\ IF renewal.run \in {0, server.run}
            THEN /\ server' = [server EXCEPT !.knows = TRUE, !.expiry = Term]
                 /\ renewal' = [renewal EXCEPT !.state = "answered", !.run = server.run,
                                               !.recalled = IF lease.recalled THEN lease.id ELSE 0]
            ELSE renewal' = [NoRenewal EXCEPT !.state = "answered"] /\ UNCHANGED server
         /\ UNCHANGED <<version, lease, writer, client, copy, reply, kernel, load, releases>>

Grant == /\ load.state = "sent" /\ load.run = server.run /\ lease.id < load.id
         /\ ~writer \/ Fault = "grant-in-flight"
         /\ lease' = [NoLease EXCEPT !.id = load.id]
         /\ load' = [load EXCEPT !.state = "granted"]
         /\ UNCHANGED <<version, server, writer, client, copy, reply, kernel, renewal, releases>>

Read == /\ load.state = "granted" /\ load.run = server.run
        /\ load' = [load EXCEPT !.state = "answered", !.version = version]
        /\ UNCHANGED <<version, server, lease, writer, client, copy, reply, kernel, renewal, releases>>

Release(id) == /\ releases' = releases \ {id}
               /\ lease' = IF lease.id <= id THEN NoLease ELSE lease
               /\ UNCHANGED <<version, server, writer, client, copy, reply, kernel, renewal, load>>

-----------------------------------------------------------------------------
Dropped == IF copy.state \in {"loading", "live"} THEN [copy EXCEPT !.state = "draining", !.version = 0] ELSE copy

SendRenewal == /\ renewal.state = "none"
               /\ renewal' = [NoRenewal EXCEPT !.state = "sent", !.run = client.run, !.valid = Term]
               /\ UNCHANGED <<version, server, lease, writer, client, copy, reply, kernel, load, releases>>

ReceiveRenewal == /\ renewal.state = "answered" /\ renewal' = NoRenewal
                  /\ client' = [run |-> renewal.run, valid |-> IF renewal.run = 0 THEN 0 ELSE Max(client.valid, renewal.valid)]
                  /\ copy' = IF renewal.run = 0 \/ renewal.recalled = copy.id THEN Dropped ELSE copy
                  /\ UNCHANGED <<version, server, lease, writer, reply, kernel, load, releases>>

LoseRenewal == /\ renewal.state # "none" /\ renewal' = NoRenewal
               /\ UNCHANGED <<version, server, lease, writer, client, copy, reply, kernel, load, releases>>

(* The copy exists before its request is sent, so a recall that overtakes the response finds it. *)
SendLoad == /\ copy.state = "none" /\ copy.id < MaxId /\ client.run # 0
            /\ copy' = [state |-> "loading", id |-> copy.id + 1, version |-> 0]
            /\ load' = [state |-> "sent", run |-> client.run, id |-> copy.id + 1, version |-> 0]
            /\ UNCHANGED <<version, server, lease, writer, client, reply, kernel, renewal, releases>>

ReceiveLoad == /\ load.state = "answered" /\ load' = NoLoad
               /\ copy' = IF copy.state = "loading" THEN [copy EXCEPT !.state = "live", !.version = load.version] ELSE copy
               /\ UNCHANGED <<version, server, lease, writer, client, reply, kernel, renewal, releases>>

(* An eviction, or a request that has failed. *)
Drop == /\ copy.state \in {"loading", "live"} /\ copy' = Dropped
        /\ UNCHANGED <<version, server, lease, writer, client, reply, kernel, renewal, load, releases>>

Lend == /\ copy.state = "live" /\ client.valid > Margin /\ reply.ttl = 0
        /\ reply' = [ttl |-> IF Fault = "no-margin" THEN client.valid ELSE client.valid - Margin, version |-> copy.version, age |-> 0]
        /\ UNCHANGED <<version, server, lease, writer, client, copy, kernel, renewal, load, releases>>

Install == /\ reply.ttl > 0 /\ reply' = NoReply
           /\ kernel' = [ttl |-> reply.ttl, version |-> reply.version]
           /\ UNCHANGED <<version, server, lease, writer, client, copy, renewal, load, releases>>

Drain == /\ copy.state = "draining"
         /\ reply.ttl = 0 \/ Fault = "unsettled"
         /\ kernel' = IF Fault = "no-invalidation" THEN kernel ELSE NoName
         /\ copy' = [copy EXCEPT !.state = "none"] /\ releases' = releases \cup {copy.id}
         /\ UNCHANGED <<version, server, lease, writer, client, reply, renewal, load>>

Next == \/ Tick \/ Enter \/ Commit \/ Crash \/ Renew \/ Grant \/ Read \/ \E id \in releases : Release(id)
        \/ SendRenewal \/ ReceiveRenewal \/ LoseRenewal \/ SendLoad \/ ReceiveLoad \/ Drop \/ Lend \/ Install \/ Drain

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
NoStaleAnswer == /\ copy.state = "live" /\ client.valid > 0 => copy.version = version
                 /\ kernel.ttl > 0 => kernel.version = version

(* No renewal extends a recalled lease, so a writer waits for at most one term. *)
BoundedDelay == [][lease.recalled /\ lease'.id = lease.id => lease'.deadline <= lease.deadline]_vars
=============================================================================
