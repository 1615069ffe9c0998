package io.nokv.server.embedded;

import io.nokv.base.port.Ports;
import io.nokv.jdbc.CallOptions;
import io.nokv.jdbc.DatabaseLink;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.avatica.NokvMeta;
import io.nokv.sql.avatica.RequestContext;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.calcite.avatica.remote.LocalService;
import org.apache.calcite.avatica.remote.Service;

/** One JDBC connection to a database of this process. */
final class EmbeddedLink implements DatabaseLink {
    private final Ports ports;
    private final Runnable release;
    private final String mount;
    private final NokvMeta meta;
    private final Service service;
    private final ReentrantLock turn = new ReentrantLock();

    /** @param release runs when the connection closes */
    EmbeddedLink(SqlEngine sql, Ports ports, String mount, Runnable release) {
        this.ports = ports;
        this.release = release;
        this.mount = mount;
        // A connection of this process ends when its owner closes it, not by idleness.
        this.meta = new NokvMeta(sql,
                MetaOptions.defaults().withDefaultMount(mount).withIdleNanos(Long.MAX_VALUE / 4),
                ports.clock(), ports.scheduler());
        this.service = new LocalService(meta);
    }

    @Override
    public <T> T call(CallOptions options, Function<Service, T> request) {
        turn.lock();
        try {
            RequestContext context = context(options);
            Service mine = Thread.currentThread().isVirtual()
                    ? new FlowsOfLongWork(service, meta, ports.scheduler(), context).asService()
                    : service;
            return context.run(() -> request.apply(mine));
        } finally {
            turn.unlock();
        }
    }

    @Override
    public boolean cancel(String connectionId, int statementId) {
        return context(CallOptions.NONE).run(() -> meta.cancel(connectionId, statementId));
    }

    private RequestContext context(CallOptions options) {
        return new RequestContext("", mount, options.timeoutMillis(), options.maxRows(), null, null, options.notices());
    }

    @Override
    public void close() {
        try {
            meta.close();
        } finally {
            release.run();
        }
    }
}
