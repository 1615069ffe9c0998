package io.nokv.server.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.nokv.base.system.LocalPeer;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.posix.Accounts;
import java.time.Duration;

/** The accounts of this machine that need no login: that of the server, root, and the members of the configured group. Thread-safe. */
public final class LocalAccounts {
    /** The time after which a removal from the group takes effect. An addition does so at once. */
    private static final Duration MEMBERSHIP_CACHED = Duration.ofSeconds(10);

    private final long ownUid = Accounts.ownUid();
    private final String group;
    private final Cache<Long, Boolean> members = Caffeine.newBuilder().executor(Runnable::run)
            .expireAfterWrite(MEMBERSHIP_CACHED).build();

    public LocalAccounts(NokvConfig config) {
        this.group = config.users().localGroup();
    }

    /** Returns whether an account is known to be admitted. It does not wait. */
    boolean admitsAtOnce(long uid) {
        return uid == 0 || uid == ownUid || members.getIfPresent(uid) != null;
    }

    /** Returns whether an account is admitted. It may wait for the name service. */
    public boolean admits(long uid) {
        if (admitsAtOnce(uid)) {
            return true;
        }
        boolean isMember = uid != LocalPeer.UNKNOWN && !group.isEmpty() && Accounts.isMember(uid, group);
        if (isMember) {
            members.put(uid, true);
        }
        return isMember;
    }

    /** Returns the error for a client of a server without users. */
    NamespaceException rejection(long uid) {
        return new NamespaceException(Reason.NOT_AUTHENTICATED, "a server without users " + describe(uid) + "; "
                + (group.isEmpty() ? "" : "add the account to that group, or ")
                + "create a login with nokv user create");
    }

    /** Returns the predicate of a sentence that says why an account is rejected. */
    public String describe(long uid) {
        return "accepts only its own account" + (group.isEmpty() ? " and root" : ", root and the group " + group)
                + (uid == LocalPeer.UNKNOWN ? ", and cannot identify this client's account" : ", not uid " + uid);
    }
}
