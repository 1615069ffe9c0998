package io.nokv.server.cli;

import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.project.DatabaseChoice;
import io.nokv.server.project.ServerUrl;
import io.nokv.server.tls.ClientTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;

/** The server of the Debian package. It announces itself in its data directory, which other accounts cannot read. */
final class SystemService {
    private static final Path CONFIG = Path.of("/etc/nokv/nokv.json");
    private static final int TIMEOUT_MILLIS = 2_000;

    private SystemService() {}

    /** Returns the state of the server for a command that has found no announcement. */
    static String describe(ConfigArguments where) {
        Path data = where.dataDirectory();
        boolean isHidden = Files.isDirectory(data) && !Files.isExecutable(data);
        String state = isHidden ? "unknown, because you cannot access the data directory" : "not running";
        if (!Files.isReadable(CONFIG) || !(isHidden || where.choice().source() == DatabaseChoice.Source.DEFAULT)) {
            return state;
        }
        try (Socket socket = new Socket()) {
            NokvConfig service = ConfigFile.find(CONFIG, data);
            HostPort address = new HostPort(ClientTls.localHost(service.listen(), NokvConfig.defaults().tls()),
                    service.grpc().port());
            socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
            return "running at the address in " + CONFIG + ", but not selected; "
                    + (service.tls().isOn() ? "run nokv login " : "set NOKV_URL=") + ServerUrl.SCHEME + address;
        } catch (IOException | ConfigException _) {
            return state;
        }
    }
}
