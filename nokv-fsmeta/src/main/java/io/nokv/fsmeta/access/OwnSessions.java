package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OpenFile;
import io.nokv.fsmeta.api.Session;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The sessions of a user who sees a part of a mount, with their visible files and locks. */
record OwnSessions(NamespaceView all, SubtreeView part, Rights rights) {
    List<Session> sessions() {
        return all.sessions(part.mount()).stream().filter(session -> rights.owns(session.owner())).toList();
    }

    private Set<Long> ids() {
        return sessions().stream().map(Session::id).collect(Collectors.toSet());
    }

    List<OpenFile> openFiles() {
        Set<Long> own = ids();
        return all.openFiles(part.mount()).stream()
                .filter(file -> own.contains(file.session()) && part.has(file.inode())).toList();
    }

    List<FileLock> locks() {
        Set<Long> own = ids();
        return all.locks(part.mount()).stream().filter(lock -> own.contains(lock.session()) && part.has(lock.inode()))
                .toList();
    }
}
