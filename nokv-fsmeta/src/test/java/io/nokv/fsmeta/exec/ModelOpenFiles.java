package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.Reason;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Which sessions have which files of a {@link ModelFs} open. */
final class ModelOpenFiles {
    private final TreeSet<Long> sessions = new TreeSet<>();
    private final TreeMap<Long, TreeSet<Long>> byInode = new TreeMap<>();

    ModelOpenFiles copy() {
        ModelOpenFiles copy = new ModelOpenFiles();
        copy.sessions.addAll(sessions);
        byInode.forEach((inode, by) -> copy.byInode.put(inode, new TreeSet<>(by)));
        return copy;
    }

    void begin(long session) {
        sessions.add(session);
    }

    /** The files that the session had open. */
    TreeSet<Long> end(long session) {
        sessions.remove(session);
        TreeSet<Long> had = new TreeSet<>();
        byInode.forEach((inode, by) -> {
            if (by.contains(session)) {
                had.add(inode);
            }
        });
        return had;
    }

    /** Null when it is open now. */
    Reason open(ModelNode node, long session) {
        if (!sessions.contains(session)) {
            return Reason.SESSION_NOT_FOUND;
        }
        if (node == null || node.isDirectory()) {
            return node == null ? Reason.NOT_FOUND : Reason.IS_A_DIRECTORY;
        }
        byInode.computeIfAbsent(node.inode, _ -> new TreeSet<>()).add(session);
        return null;
    }

    /** Why a file cannot be closed; null when it is open. */
    Reason closeRefusal(long inode, long session) {
        if (byInode.getOrDefault(inode, new TreeSet<>()).contains(session)) {
            return null;
        }
        return sessions.contains(session) ? Reason.NOT_FOUND : Reason.SESSION_NOT_FOUND;
    }

    void close(long inode, long session) {
        TreeSet<Long> by = byInode.get(inode);
        by.remove(session);
        if (by.isEmpty()) {
            byInode.remove(inode);
        }
    }

    /** Inode and session of each. */
    List<String> list() {
        return byInode.entrySet().stream().flatMap(e -> e.getValue().stream().map(by -> e.getKey() + " " + by))
                .toList();
    }

    boolean isOpen(long inode, long session) {
        return isOpen(inode) && byInode.get(inode).contains(session);
    }

    boolean isOpen(long inode) {
        return byInode.containsKey(inode);
    }
}
