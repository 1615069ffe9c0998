package io.nokv.examples.avatica;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Users;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.ServedDatabase;
import io.nokv.server.standalone.StandaloneServer;
import io.nokv.sql.avatica.BegunTransactions;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.avatica.NokvMeta;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.calcite.avatica.remote.Driver.Serialization;
import org.apache.calcite.avatica.remote.LocalService;
import org.apache.calcite.avatica.server.AvaticaHandler;
import org.apache.calcite.avatica.server.HandlerFactory;
import org.apache.calcite.avatica.server.HttpServer;
import org.apache.calcite.avatica.server.ServerCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;

/**
 * A NoKV database behind the stock Avatica server. Avatica authenticates each request with HTTP Basic, and NoKV applies the privileges of its own user
 * with the same name.
 */
public final class AvaticaServer implements AutoCloseable {
    /** The role that a user needs in Jetty's password file. */
    private static final String ROLE = "nokv";
    /** Basic authentication sends passwords in clear. Add {@code withTLS} to the builder before you change this address. */
    private static final String HOST = "127.0.0.1";

    private final NokvMeta meta;
    private final HttpServer http;

    private AvaticaServer(NokvMeta meta, HttpServer http) {
        this.meta = meta;
        this.http = http;
    }

    public static void main(String[] args) throws InterruptedException {
        if (args.length != 3 || !args[2].matches("[0-9]{1,5}")) {
            System.err.println("usage: AvaticaServer DATA_DIRECTORY PASSWORD_FILE PORT");
            System.exit(2);
        }
        StandaloneServer nokv = StandaloneServer.start(Path.of(args[0]), NokvConfig.defaults());
        AvaticaServer avatica;
        try {
            avatica = start(nokv.database(), Path.of(args[1]), Integer.parseInt(args[2]));
        } catch (RuntimeException e) {
            nokv.close();
            throw e;
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            avatica.close();
            nokv.close();
        }));
        System.out.println("Avatica is listening at " + avatica.url());
        avatica.http.join();
    }

    /**
     * Starts serving a database, which the caller closes after this server.
     *
     * @param passwordFile in the format of Jetty's {@code HashLoginService}
     * @param port 0 for any free port
     */
    public static AvaticaServer start(ServedDatabase database, Path passwordFile, int port) {
        Users users = database.namespace().users();
        if (users.isEmpty()) {
            throw new IllegalStateException("the database has no users; create them with nokv user create");
        }
        if (!Files.isReadable(passwordFile)) {
            throw new IllegalArgumentException("cannot read the password file " + passwordFile);
        }
        // With BegunTransactions, a client that reconnects after a restart learns that its open transaction is lost.
        NokvMeta meta = new NokvMeta(database.sqlForClients(new AccessControl(database.namespace(), false)),
                MetaOptions.defaults().withDefaultMount("default")
                        .withBegunTransactions(BegunTransactions.in(database.ports().vfs())),
                database.ports().clock(), database.ports().scheduler());
        AvaticaHandler protocol = new HandlerFactory().getHandler(new LocalService(meta), Serialization.PROTOBUF);
        ServerCustomizer<Server> bind = jetty -> ((ServerConnector) jetty.getConnectors()[0]).setHost(HOST);
        HttpServer http = HttpServer.Builder.<Server>newBuilder().withPort(port)
                .withHandler(new NokvUserHandler(protocol, users))
                .withBasicAuthentication(passwordFile.toString(), new String[]{ROLE})
                .withServerCustomizers(List.of(bind), Server.class).build();
        try {
            http.start();
        } catch (RuntimeException e) {
            meta.close();
            throw e;
        }
        return new AvaticaServer(meta, http);
    }

    /** Returns the HTTP address for the property {@code url} of Avatica's driver. */
    public String url() {
        return "http://" + HOST + ":" + http.getPort();
    }

    @Override
    public void close() {
        meta.close();
        http.stop();
    }
}
