package io.nokv.sql.http;

import io.nokv.base.system.ThreadScheduler;
import io.nokv.jdbc.CallOptions;
import io.nokv.jdbc.DatabaseLink;
import io.nokv.jdbc.EmbeddedProvider;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.avatica.NokvMeta;
import io.nokv.sql.avatica.RequestContext;
import io.nokv.sql.engine.ProbedEngine;
import java.util.Map;
import java.util.function.Function;
import org.apache.calcite.avatica.remote.LocalService;
import org.apache.calcite.avatica.remote.Service;

/** A new database for each {@code jdbc:nokv:mem:} connection. The driver calls the Meta directly. The product's provider is in a later module. */
public final class MemoryProvider implements EmbeddedProvider {
    @Override
    public boolean accepts(String kind) {
        return kind.equals("mem");
    }

    @Override
    public DatabaseLink open(String kind, String target, Map<String, String> properties) {
        ProbedEngine engine = new ProbedEngine();
        ThreadScheduler scheduler = new ThreadScheduler(1);
        NokvMeta meta = new NokvMeta(engine, MetaOptions.defaults().withIdleNanos(0), engine.clock(), scheduler);
        Service service = new LocalService(meta);
        return new DatabaseLink() {
            @Override
            public <T> T call(CallOptions options, Function<Service, T> request) {
                return new RequestContext("", "", options.timeoutMillis(), options.maxRows())
                        .run(() -> request.apply(service));
            }

            @Override
            public boolean cancel(String connectionId, int statementId) {
                return meta.cancel(connectionId, statementId);
            }

            @Override
            public void close() {
                meta.close();
                scheduler.close();
                engine.close();
            }
        };
    }
}
