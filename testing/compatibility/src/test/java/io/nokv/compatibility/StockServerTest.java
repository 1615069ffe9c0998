package io.nokv.compatibility;

import io.nokv.base.system.SystemClock;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.avatica.NokvMeta;
import io.nokv.sql.http.DriversTest;
import io.nokv.sql.http.EndpointFixture;
import io.nokv.testing.Tier;
import org.apache.calcite.avatica.remote.Driver.Serialization;
import org.apache.calcite.avatica.remote.LocalService;
import org.apache.calcite.avatica.server.AvaticaHandler;
import org.apache.calcite.avatica.server.HandlerFactory;
import org.apache.calcite.avatica.server.HttpServer;
import org.eclipse.jetty.server.ServerConnector;
import org.junit.jupiter.api.Tag;

/** The tests of all drivers again, with Avatica's own server where our endpoint stands: both answer alike. */
@Tag(Tier.SYSTEM)
class StockServerTest extends DriversTest {
    @Override
    protected EndpointFixture open() {
        return new StockServers();
    }

    /** Avatica's server speaks one of the codecs on a port. */
    private static final class StockServers extends EndpointFixture {
        private final NokvMeta meta = new NokvMeta(engine, MetaOptions.defaults().withDefaultMount("main"),
                new SystemClock(), scheduler);
        private final HttpServer json = start(Serialization.JSON);
        private final HttpServer protobuf = start(Serialization.PROTOBUF);

        private HttpServer start(Serialization codec) {
            AvaticaHandler handler = new HandlerFactory().getHandler(new LocalService(meta), codec);
            HttpServer server = new HttpServer(0, handler) {
                @Override
                protected ServerConnector configureConnector(ServerConnector connector, int port) {
                    connector.setHost("127.0.0.1");
                    return super.configureConnector(connector, port);
                }
            };
            server.start();
            return server;
        }

        @Override
        public int port(Way way) {
            return (way == Way.STOCK_JSON ? json : protobuf).getPort();
        }

        @Override
        public void close() {
            json.stop();
            protobuf.stop();
            meta.close();
            super.close();
        }
    }
}
