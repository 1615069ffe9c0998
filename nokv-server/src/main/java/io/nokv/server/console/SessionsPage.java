package io.nokv.server.console;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OpenFile;
import io.nokv.fsmeta.api.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One page of a mount's sessions, with their locks and open files.
 *
 * @param total the number of sessions on all pages
 * @param next the session after which the next page starts; null on the last page
 */
record SessionsPage(String mount, List<String> mounts, int total, List<Client> sessions, @Nullable Long next) {
    private static final int PAGE_SIZE = 25;
    private static final int MAX_FILES = 50;

    /** A session with the first of its locks and open files, and the numbers of all. */
    record Client(long id, String client, long createdMillis, long ttlMillis, int lockCount, List<Lock> locks,
            int openCount, List<Open> open) {}

    /**
     * An advisory lock.
     *
     * @param path null if the file has no name
     * @param lastByte null if the lock extends to the end of the file
     */
    record Lock(long inode, @Nullable String path, FileLock.Kind kind, FileLock.Type type, long firstByte,
            @Nullable Long lastByte, long owner, long token) {}

    record Open(long inode, @Nullable String path, long openedMillis, long size) {}

    static SessionsPage of(LocalNamespace namespace, MountChoice choice, long after) {
        String mount = choice.mount();
        try (NamespaceView view = namespace.view(0)) {
            List<Session> all = view.sessions(mount);
            List<Session> remaining = all.stream().filter(session -> session.id() > after).toList();
            Map<Long, List<FileLock>> locks = view.locks(mount).stream()
                    .collect(Collectors.groupingBy(FileLock::session));
            Map<Long, List<OpenFile>> files = view.openFiles(mount).stream()
                    .collect(Collectors.groupingBy(OpenFile::session));
            List<Client> page = new ArrayList<>();
            for (Session session : remaining.subList(0, Math.min(PAGE_SIZE, remaining.size()))) {
                List<FileLock> held = locks.getOrDefault(session.id(), List.of());
                List<OpenFile> open = files.getOrDefault(session.id(), List.of());
                page.add(new Client(session.id(), session.client(), session.createdAtMillis(), session.ttlMillis(),
                        held.size(), held.stream().limit(MAX_FILES).map(lock -> lock(view, mount, lock)).toList(),
                        open.size(), open.stream().limit(MAX_FILES).map(file -> open(view, mount, file)).toList()));
            }
            return new SessionsPage(mount, choice.mounts(), all.size(), page,
                    remaining.size() > PAGE_SIZE ? page.getLast().id() : null);
        }
    }

    private static Lock lock(NamespaceView view, String mount, FileLock lock) {
        return new Lock(lock.inode(), EscapedPaths.of(view, mount, lock.inode()), lock.kind(), lock.type(),
                lock.start(), lock.end() == FileLock.TO_THE_END ? null : lock.end(), lock.owner(), lock.token());
    }

    private static Open open(NamespaceView view, String mount, OpenFile file) {
        return new Open(file.inode(), EscapedPaths.of(view, mount, file.inode()), file.openedAtMillis(), file.size());
    }
}
