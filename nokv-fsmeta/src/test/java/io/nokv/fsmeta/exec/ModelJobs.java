package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.client.ListingCookies;
import io.nokv.fsmeta.client.TreeAttributes;
import io.nokv.fsmeta.record.RowKey;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;

/** Random work of a {@link ModelClient} that takes time or several calls: the expiry of sessions, jobs on trees, cookies and purges. */
record ModelJobs(ModelClient client) {
    /** Two of these end a session that is not renewed. For one client only. */
    void passTime() {
        client.shared.clock.passMillis(Session.MIN_TTL_MILLIS * 6 / 10);
        ModelHistory.Call call = client.call("Expiry", "", CallContext.PLAIN, () -> {
            client.shared.namespace.endSessionsThatAreDue();
            return client.shared.clock.monotonicNanos();
        });
        List<Long> alive = client.namespace.sessions(MOUNT).stream().map(Session::id).toList();
        if (client.shared.sessions.retainAll(alive)
                && !client.history.commitsOf(call, RowKey.Session.class).isEmpty()) {
            client.shared.seen.add("Expiry of a session");
        }
        call.effect = (state, commit) -> client.history.expire(state, commit, (Long) call.answer);
    }

    /** @param alone whether no other client calls meanwhile: only then the whole tree has the group afterwards */
    void changeGroup(boolean alone) {
        long top = client.directory();
        int gid = client.dice(3);
        ModelHistory.Call call = client.call(alone ? "TreeAttributes alone" : "TreeAttributes", top + " " + gid,
                CallContext.PLAIN,
                () -> TreeAttributes.change(recorded(), MOUNT, client.namespace.lookupInode(MOUNT, top, 0), true,
                        a -> a.gid() == gid
                                ? null
                                : new Mutation.SetAttr(MOUNT, a.inode(), null, null, gid, null, null, null, null)));
        if (alone && call.answer instanceof TreeAttributes.Report) {
            call.witness = state -> state.fs.directoryRefusal(top) != null || !state.pathUp(top).contains(ROOT)
                    || state.keys(top).values().stream().allMatch(entry -> entry.attributes().gid() == gid);
        }
    }

    /** The namespace, with each transaction as a call of the history. */
    private Namespace recorded() {
        return (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(), new Class<?>[]{Namespace.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("transact")) {
                        return transact((List<?>) arguments[0]);
                    }
                    try {
                        return method.invoke(client.namespace, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private List<MutationResult> transact(List<?> steps) {
        List<MutationResult> results = new ModelChanges(client).run("Transact",
                steps.stream().map(Operation.class::cast).toList(), CallContext.PLAIN);
        if (results.isEmpty()) {
            throw new NamespaceException(Reason.CANCELLED, "the history has the refusal");
        }
        return results;
    }

    /** Another gateway finds the name of a cookie, whatever has become of the entry. */
    void cookie() {
        long directory = client.directory();
        List<Entry> listed = new ArrayList<>();
        refusal(() -> listed.addAll(client.namespace.readDirPlus(MOUNT, directory, null, 100, 0).entries()));
        Entry entry = client.any(listed, null);
        if (entry == null) {
            return;
        }
        if (client.oneIn(2)) {
            new ModelChanges(client).run("RemoveSubtree",
                    List.of(new Mutation.RemoveSubtree(MOUNT, directory, entry.name())), CallContext.PLAIN);
        }
        client.read("Cookie", directory + "/" + entry.name(), null,
                () -> new ListingCookies(client.namespace, MOUNT, 1).name(directory, ListingCookies.of(entry.name())),
                state -> state.fs.directoryRefusal(directory) == null
                        ? entry.name()
                        : state.fs.directoryRefusal(directory));
    }

    /** Writes into the mount that is purged next. */
    void writeBeside() {
        String mount = client.shared.beside;
        Reason refused = refusal(() -> client.namespace.transact(List.of(
                new Mutation.Create(mount, ROOT, FileName.of("d" + client.dice(1_000_000)), NewInode.directory(0755)),
                new Mutation.Create(mount, Mutation.resultOf(0), client.name(), NewInode.file(0644))), null));
        assertTrue(refused == null || refused == Reason.MOUNT_RETIRED || refused == Reason.ALREADY_EXISTS,
                () -> "a create in " + mount + ": " + refused);
    }

    /** Nothing stays of what others write meanwhile, and the mount of the model loses nothing. For one client only. */
    void purge() {
        String mount = client.shared.beside;
        writeBeside();
        client.namespace.retireMount(mount);
        client.namespace.purgeMount(mount);
        client.namespace.registerMount(mount + "x");
        client.shared.beside = mount + "x";
        // The leader learns of the purge with its next read version.
        client.shared.namespace.readVersion();
        client.shared.namespace.awaitReclaimed();
        assertEquals(List.of(), client.namespace.readDir(mount, ROOT, null, 10, 0).items());
        assertEquals(new Quota(mount, ROOT, 0, 0, 0, 0), client.namespace.quota(mount, ROOT));
        client.shared.seen.add("PurgeMount done");
    }
}
