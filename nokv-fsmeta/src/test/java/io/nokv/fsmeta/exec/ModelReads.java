package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.exec.read.Permissions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Random reads of a {@link ModelClient}, each with what the model answers. */
record ModelReads(ModelClient client) {
    static final XattrName LABEL = XattrName.of("user.label");
    private static final int PAGE = 1_000;

    void one() {
        switch (client.dice(12)) {
            case 0, 1 -> lookup();
            case 2, 3, 4 -> list();
            case 5, 6 -> attributes();
            case 7 -> listSubtree();
            case 8 -> du();
            case 9 -> usage();
            case 10 -> find();
            default -> batchReadDir();
        }
    }

    private static Object inDirectory(ModelState state, long directory, Identity who, int wanted,
            Supplier<Object> answer) {
        Reason refused = state.fs.directoryRefusal(directory);
        if (refused == null && who != null && !new ModelPermissions(state.fs, who).permits(directory, wanted)) {
            return Reason.PERMISSION_DENIED;
        }
        return refused != null ? refused : answer.get();
    }

    private static List<String> texts(List<Entry> entries) {
        return entries == null ? null : entries.stream().map(ModelState::text).toList();
    }

    private void lookup() {
        long parent = client.directory();
        FileName name = client.name();
        Identity who = client.identity();
        client.read("Lookup", parent + "/" + name, who,
                () -> ModelState.text(client.namespace.lookup(MOUNT, parent, name, 0)),
                state -> inDirectory(state, parent, who, Permissions.SEARCH,
                        () -> state.fs.list(parent).stream().filter(entry -> entry.name().equals(name))
                                .<Object>map(ModelState::text).findFirst().orElse(Reason.NOT_FOUND)));
    }

    private void list() {
        long directory = client.directory();
        Identity who = client.identity();
        client.read("ReadDirPlus", directory, who, () -> {
            List<Entry> entries = client.namespace.readDirPlus(MOUNT, directory, null, PAGE, 0).entries();
            entries.forEach(client::learn);
            return texts(entries);
        }, state -> inDirectory(state, directory, who, Permissions.READ | Permissions.SEARCH,
                () -> texts(state.fs.list(directory))));
    }

    private void batchReadDir() {
        List<Long> directories = List.of(client.directory(), client.directory(), client.inode());
        client.read("BatchReadDir", directories, null,
                () -> client.namespace.batchReadDir(MOUNT, directories, PAGE, 0).stream()
                        .map(page -> page == null ? null : texts(page.entries())).toList(),
                state -> directories.stream().map(directory -> texts(state.fs.list(directory))).toList());
    }

    /** With the place, which an open file without a name has none of. */
    private void attributes() {
        long inode = client.inode();
        ModelHistory.Call call = client.read("LookupInode", inode, null, () -> {
            Entry entry = client.namespace.lookupInode(MOUNT, inode, 0);
            if (entry.parent() == 0) {
                client.shared.seen.add("LookupInode orphan");
            }
            return entry.parent() + " " + ModelState.text(entry.attributes());
        }, state -> {
            ModelNode node = state.fs.nodes.get(inode);
            if (node == null) {
                return Reason.NOT_FOUND;
            }
            long parent = inode == ROOT ? ROOT : node.names.isEmpty() ? 0 : node.names.first().parent();
            return parent + " " + ModelState.text(state.fs.attributes(inode));
        });
        if (call.answer == Reason.NOT_FOUND) {
            client.shared.directories.remove(inode);
            client.shared.files.remove(inode);
        }
    }

    /** In pages of three keys, all at the version of the first. */
    private void listSubtree() {
        long directory = client.directory();
        String prefix = client.oneIn(2) ? "" : "n";
        TreeRange range = new TreeRange(prefix.getBytes(StandardCharsets.UTF_8), new byte[0], new byte[0],
                TreeRange.Directories.ALL);
        client.read("ListSubtree", directory + " " + prefix, null, () -> {
            List<Entry> found = new ArrayList<>();
            TreePage page = null;
            do {
                page = client.namespace.listSubtree(MOUNT, directory, page == null ? range : range.from(page.next()),
                        List.of(), 3, page == null ? 0 : page.version());
                page.items().forEach(item -> found.add(item.entry()));
            } while (page.next() != null);
            return texts(found);
        }, state -> inDirectory(state, directory, null, 0,
                () -> texts(List.copyOf(state.keys(directory).subMap(prefix, prefix + "\uffff").values()))));
    }

    private void du() {
        long directory = client.directory();
        client.read("Du", directory, null, () -> client.namespace.du(MOUNT, directory, 0),
                state -> inDirectory(state, directory, null, 0, () -> state.du(directory)));
    }

    private void usage() {
        List<Quota> quotas = new ArrayList<>();
        ModelHistory.Call call = client.call("ListQuotas", "", CallContext.PLAIN, () -> {
            quotas.addAll(client.namespace.quotas(MOUNT));
            return quotas;
        });
        call.witness = state -> call.answer == quotas && quotas.stream()
                .allMatch(quota -> new ModelFs.Used(quota.usedBytes(), quota.usedInodes())
                        .equals(state.used(quota.scope())));
    }

    /** Whether an index is ready is not in the model. */
    private void find() {
        byte[] value = {(byte) client.dice(3)};
        ModelHistory.Call call = client.read("FindByXattr", value[0], null,
                () -> client.namespace.findByXattr(MOUNT, LABEL, XattrValues.of(value), null, PAGE, 0).found(),
                state -> state.fs.xattrs().stream().filter(found -> found.xattr().equals(new Xattr(LABEL, value)))
                        .toList());
        // Allowed: index-not-ready
        if (call.answer == Reason.INDEX_NOT_FOUND) {
            call.witness = null;
        }
    }
}
