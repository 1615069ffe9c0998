-------------------------- MODULE DirectoryLeases --------------------------
(* One directory, one holder with its kernel, and a writer that stands for all other clients. The leader of the root region has the lease table and issues
   the commit timestamps. A commit has its home in the directory's region, or in another region and a lock in the directory's. Each of the three regions
   may change its leader, and a split, a merge or a move counts as such a change. A single server is the case in which all of them change at once.

   Messages are lost or late, and any process may pause for any time. Each time is a number of remaining ticks. The model assumes that the kernel installs
   a reply within Margin, and that timestamps have the properties of the model Timestamps.

   version   the visible state of the directory
   server    the current table: its run, whether it knows the holder, the holder's time, and the grace period        LeaseTable, RootLessor
   flag      whether commits must carry their footprints                                                             LeaseFlag, LocalLeases
   lease     the table's record of the lease                                                                         Holder.Lease
   writer    a commit that has its timestamp and is not visible yet: "queued" in the directory's region, or
             "locked" there with its home in the other region                                                        CommitAttempts
   client    the run in which the holder has registered, and its valid time                                          LeaseRenewals
   copy      the holder's copy                                                                                       DirectoryCopy
   reply     a reply that the kernel has not installed yet                                                           NameLoan
   kernel    the name that the kernel has cached
   renewal, load, releases   the messages in flight *)
EXTENDS Integers

CONSTANTS Term, Margin, MaxVersion, MaxId, MaxRun,
          Fault   \* "none", or the rule that is broken.

VARIABLES version, server, flag, lease, writer, client, copy, reply, kernel, renewal, load, releases
vars == <<version, server, flag, lease, writer, client, copy, reply, kernel, renewal, load, releases>>

Max(a, b) == IF a > b THEN a ELSE b
Less(t) == Max(t - 1, 0)
NoLease == [id |-> 0, recalled |-> FALSE, deadline |-> 0]
NoReply == [ttl |-> 0, version |-> 0, age |-> 0]
NoName == [ttl |-> 0, version |-> 0]
NoRenewal == [state |-> "none", run |-> 0, valid |-> 0, recalled |-> 0]
NoLoad == [state |-> "none", run |-> 0, id |-> 0, version |-> 0, waits |-> FALSE]

Init == /\ version = 0 /\ writer = "none" /\ flag = FALSE /\ lease = NoLease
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
        /\ UNCHANGED <<version, flag, writer, copy, load, releases>>

-----------------------------------------------------------------------------
(* The table rejects a commit, and recalls the lease. *)
Recall == /\ writer = "none" /\ version < MaxVersion /\ lease.id # 0 /\ ~lease.recalled
          /\ lease' = [lease EXCEPT !.recalled = TRUE, !.deadline = server.expiry]
          /\ UNCHANGED <<version, server, flag, writer, client, copy, reply, kernel, renewal, load, releases>>

LeaseHasEnded == lease.id = 0 \/ (lease.recalled /\ lease.deadline = 0) \/ Fault = "no-recall"

(* A commit gets its timestamp. Without the flag, the table does not see the commit. *)
Stamp == /\ writer = "none" /\ version < MaxVersion
         /\ ~flag \/ (server.grace = 0 /\ LeaseHasEnded)
         /\ writer' \in {"queued", "locked"}
         /\ UNCHANGED <<version, server, flag, lease, client, copy, reply, kernel, renewal, load, releases>>

EndWriter == writer' = "none" /\ load' = [load EXCEPT !.waits = FALSE]

Commit == /\ writer # "none" /\ EndWriter /\ version' = version + 1
          /\ UNCHANGED <<server, flag, lease, client, copy, reply, kernel, renewal, releases>>

(* A new leader of the home aborts the commit. A new leader of the directory's region finds the replicated lock. *)
Elect(region) == /\ writer # "none"
                 /\ IF (region = "directory") = (writer = "queued") THEN EndWriter
                    ELSE /\ writer' = writer
                         /\ load' = IF Fault = "lock-lost" /\ region = "directory" THEN [load EXCEPT !.waits = FALSE] ELSE load
                 /\ UNCHANGED <<version, server, flag, lease, client, copy, reply, kernel, renewal, releases>>

NewTable(grace) == /\ server.run < MaxRun
                   /\ server' = [run |-> server.run + 1, knows |-> FALSE, expiry |-> 0, grace |-> grace]
                   /\ lease' = NoLease /\ releases' = {}
                   /\ UNCHANGED <<version, writer, client, copy, reply, kernel, renewal, load>>

ElectRoot == NewTable(IF Fault = "no-grace" THEN 0 ELSE Term) /\ flag' = (flag /\ Fault # "flag-forgotten")

(* The table removes an idle holder. The next holder has another id, which is modelled as another run. *)
Forget == server.knows /\ server.expiry = 0 /\ NewTable(server.grace) /\ UNCHANGED flag

ClearFlag == /\ flag /\ ~server.knows /\ (server.grace = 0 \/ Fault = "early-clear")
             /\ flag' = FALSE
             /\ UNCHANGED <<version, server, lease, writer, client, copy, reply, kernel, renewal, load, releases>>

(* The response has run 0 if the table does not know the holder. A replaced leader fails the check of its leadership, so it sends no response. *)
Renew == /\ renewal.state = "sent"
         /\ IF renewal.run \in {0, server.run}
            THEN /\ server' = [server EXCEPT !.knows = TRUE, !.expiry = Term] /\ flag' = TRUE
                 /\ renewal' = [renewal EXCEPT !.state = "answered", !.run = server.run,
                                               !.recalled = IF lease.recalled THEN lease.id ELSE 0]
            ELSE /\ renewal' = [(IF Fault = "replaced-leader-extends" THEN renewal ELSE NoRenewal) EXCEPT !.state = "answered"]
                 /\ UNCHANGED <<server, flag>>
         /\ UNCHANGED <<version, lease, writer, client, copy, reply, kernel, load, releases>>

(* A replaced leader may still grant a lease, which the current table lacks. The version of the read includes a commit that has its timestamp. *)
Grant == /\ load.state = "sent"
         /\ IF load.run = server.run THEN lease.id < load.id /\ lease' = [NoLease EXCEPT !.id = load.id] ELSE UNCHANGED lease
         /\ load' = [load EXCEPT !.state = "granted", !.waits = (writer # "none" /\ Fault # "read-too-early")]
         /\ UNCHANGED <<version, server, flag, writer, client, copy, reply, kernel, renewal, releases>>

Read == /\ load.state = "granted" /\ ~load.waits
        /\ load' = [load EXCEPT !.state = "answered", !.version = version]
        /\ UNCHANGED <<version, server, flag, lease, writer, client, copy, reply, kernel, renewal, releases>>

Release(id) == /\ releases' = releases \ {id}
               /\ lease' = IF lease.id <= id THEN NoLease ELSE lease
               /\ UNCHANGED <<version, server, flag, writer, client, copy, reply, kernel, renewal, load>>

-----------------------------------------------------------------------------
Dropped == IF copy.state \in {"loading", "live"} THEN [copy EXCEPT !.state = "draining", !.version = 0] ELSE copy

SendRenewal == /\ renewal.state = "none"
               /\ renewal' = [NoRenewal EXCEPT !.state = "sent", !.run = client.run, !.valid = Term]
               /\ UNCHANGED <<version, server, flag, lease, writer, client, copy, reply, kernel, load, releases>>

ReceiveRenewal == /\ renewal.state = "answered" /\ renewal' = NoRenewal
                  /\ client' = [run |-> renewal.run, valid |-> IF renewal.run = 0 THEN 0 ELSE Max(client.valid, renewal.valid)]
                  /\ copy' = IF renewal.run = 0 \/ renewal.recalled = copy.id THEN Dropped ELSE copy
                  /\ UNCHANGED <<version, server, flag, lease, writer, reply, kernel, load, releases>>

LoseRenewal == /\ renewal.state # "none" /\ renewal' = NoRenewal
               /\ UNCHANGED <<version, server, flag, lease, writer, client, copy, reply, kernel, load, releases>>

(* The copy exists before its request is sent, so a recall that overtakes the response finds it. *)
SendLoad == /\ copy.state = "none" /\ copy.id < MaxId /\ client.run # 0
            /\ copy' = [state |-> "loading", id |-> copy.id + 1, version |-> 0]
            /\ load' = [NoLoad EXCEPT !.state = "sent", !.run = client.run, !.id = copy.id + 1]
            /\ UNCHANGED <<version, server, flag, lease, writer, client, reply, kernel, renewal, releases>>

ReceiveLoad == /\ load.state = "answered" /\ load' = NoLoad
               /\ copy' = IF copy.state = "loading" THEN [copy EXCEPT !.state = "live", !.version = load.version] ELSE copy
               /\ UNCHANGED <<version, server, flag, lease, writer, client, reply, kernel, renewal, releases>>

(* An eviction, or a request that has failed. *)
Drop == /\ copy.state \in {"loading", "live"} /\ copy' = Dropped
        /\ UNCHANGED <<version, server, flag, lease, writer, client, reply, kernel, renewal, load, releases>>

Lend == /\ copy.state = "live" /\ client.valid > Margin /\ reply.ttl = 0
        /\ reply' = [ttl |-> IF Fault = "no-margin" THEN client.valid ELSE client.valid - Margin, version |-> copy.version, age |-> 0]
        /\ UNCHANGED <<version, server, flag, lease, writer, client, copy, kernel, renewal, load, releases>>

Install == /\ reply.ttl > 0 /\ reply' = NoReply
           /\ kernel' = [ttl |-> reply.ttl, version |-> reply.version]
           /\ UNCHANGED <<version, server, flag, lease, writer, client, copy, renewal, load, releases>>

Drain == /\ copy.state = "draining"
         /\ reply.ttl = 0 \/ Fault = "unsettled"
         /\ kernel' = IF Fault = "no-invalidation" THEN kernel ELSE NoName
         /\ copy' = [copy EXCEPT !.state = "none"] /\ releases' = releases \cup {copy.id}
         /\ UNCHANGED <<version, server, flag, lease, writer, client, reply, renewal, load>>

Next == \/ Tick \/ Recall \/ Stamp \/ Commit \/ ElectRoot \/ (\E region \in {"directory", "other"} : Elect(region)) \/ Forget \/ ClearFlag
        \/ Renew \/ Grant \/ Read \/ (\E id \in releases : Release(id))
        \/ SendRenewal \/ ReceiveRenewal \/ LoseRenewal \/ SendLoad \/ ReceiveLoad \/ Drop \/ Lend \/ Install \/ Drain

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
NoStaleAnswer == /\ copy.state = "live" /\ client.valid > 0 => copy.version = version
                 /\ kernel.ttl > 0 => kernel.version = version

(* No renewal extends a recalled lease, so a writer waits for at most one term. *)
BoundedDelay == [][lease.recalled /\ lease'.id = lease.id => lease'.deadline <= lease.deadline]_vars
=============================================================================
