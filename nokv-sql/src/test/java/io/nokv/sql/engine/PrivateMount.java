package io.nokv.sql.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.record.settings.MountDefaultsRecord;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A mount with private files and a journal. Ada and Cy may write all of it, Ben may write /top, and root is a superuser. */
final class PrivateMount implements AutoCloseable {
    static final String NAME = "team";
    static final List<String> LOGINS = List.of("ada", "ben", "cy", "root");

    final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    final LocalNamespace all = sql.fs.namespace();
    private final AccessControl access = new AccessControl(all, false);
    private final Map<String, SqlSession> sessions = new HashMap<>();
    final long top;

    /** @param isNew whether the mount has the option from its start, instead of getting it later */
    PrivateMount(boolean isNew) {
        sql.fs.namespace().setMountDefaults(new MountDefaultsRecord(
                MountStorage.NONE.withInlineBytes(Content.MAX_INLINE_BYTES),
                isNew ? Set.of(MountOption.POSIX_DEFAULTS, MountOption.PRIVATE_FILES) : Set.of(), 0, 0));
        all.registerMount(NAME);
        all.journals().set(NAME, 0, 0);
        top = all.apply(Change.create(NAME, EntryPath.of("/top"), NewInode.directory(0755)), null).entry().inode();
        Stream.of("CREATE USER root SUPERUSER", "CREATE USER ada", "CREATE USER ben", "CREATE USER cy")
                .forEach(sql::update);
        all.users().grant("ada", NAME, Namespace.ROOT_INODE, Privilege.WRITE);
        all.users().grant("cy", NAME, Namespace.ROOT_INODE, Privilege.WRITE);
        all.users().grant("ben", NAME, top, Privilege.WRITE);
    }

    LocalNamespace as(String login) {
        return access.as(login);
    }

    SqlSession session(String login) {
        return sessions.computeIfAbsent(login, _ -> sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions(NAME, login, login, ZoneOffset.UTC)));
    }

    List<String> lines(String login, String query) {
        return sql.rows(session(login), query).stream().map(SqlUnderTest::line).sorted().toList();
    }

    long create(String login, long parent, String name, NewInode inode) {
        return as(login).apply(new Mutation.Create(NAME, parent, FileName.of(name), inode), null).entry().inode();
    }

    long file(String login, long parent, String name, int mode, String text) {
        long inode = create(login, parent, name, NewInode.file(mode));
        write(login, inode, text);
        return inode;
    }

    void write(String login, long inode, String text) {
        as(login).apply(new Mutation.WriteContent(NAME, inode,
                new ContentChange.Replace(Content.inline(text.getBytes(UTF_8)).withChecksum("x:" + text)), null), null);
    }

    void chmod(String login, long inode, int mode) {
        as(login).apply(new Mutation.SetAttr(NAME, inode, mode, null, null, null, null, null, null), null);
    }

    String read(String login, long inode, long version) {
        return new String(as(login).contents().read(NAME, inode, 0, 0, 1, version).content().data(), UTF_8);
    }

    /** Returns whether a call succeeds. It may fail only because an entry is private or hidden. */
    static boolean succeeds(Runnable call) {
        try {
            call.run();
            return true;
        } catch (NamespaceException e) {
            assertTrue(e.reason() == Reason.PERMISSION_DENIED || e.reason() == Reason.NOT_FOUND, e::toString);
            return false;
        }
    }

    @Override
    public void close() {
        sessions.values().forEach(SqlSession::close);
        sql.close();
    }
}
