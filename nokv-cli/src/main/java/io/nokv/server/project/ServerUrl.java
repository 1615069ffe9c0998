package io.nokv.server.project;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.server.config.ConfigException;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A URL of the form {@code nokv://SERVERS[/MOUNT][?NAME=VALUE&...]}. It never contains credentials.
 *
 * @param servers the gRPC address of each server, as HOST:PORT
 * @param root the file of the parameter {@code sslrootcert}
 */
public record ServerUrl(String text, List<String> servers, @Nullable String mount, Map<String, String> parameters,
        @Nullable Path root) {
    public static final String SCHEME = "nokv://";
    private static final int DEFAULT_PORT = 8090;
    private static final Pattern FORM = Pattern.compile(SCHEME + "([^/?\\s]+)(?:/(\\w[\\w.-]*))?/?(?:\\?(\\S*))?");
    private static final Pattern SERVER = Pattern.compile("([\\w.-]+|\\[[\\w:.%]+])(?::(\\d+))?");

    /**
     * Parses a URL. An error does not repeat it, because the user may have put a password into it.
     *
     * @param origin the option, variable or file, for messages
     * @param directory the directory to which {@code sslrootcert} is relative
     * @throws ConfigException if the URL is invalid
     */
    public static ServerUrl parse(String text, String origin, Path directory) {
        Matcher url = FORM.matcher(text);
        if (!url.matches()) {
            throw invalid(origin, "use nokv://HOST[:PORT][,HOST[:PORT]...][/MOUNT], without a path or a snapshot");
        }
        List<String> servers = new ArrayList<>();
        for (String address : url.group(1).split(",", -1)) {
            Matcher server = SERVER.matcher(address);
            if (!server.matches() || (server.group(2) != null && !isPort(server.group(2)))) {
                throw invalid(origin, "each server must be HOST or HOST:PORT; give a user with --user or NOKV_USER");
            }
            servers.add(server.group(1) + ":"
                    + (server.group(2) == null ? DEFAULT_PORT : Integer.parseInt(server.group(2))));
        }
        Map<String, String> parameters = url.group(3) == null ? Map.of() : parameters(url.group(3), origin);
        String root = parameters.get("sslrootcert");
        return new ServerUrl(text, servers, url.group(2), parameters, root == null ? null : directory.resolve(root));
    }

    private static Map<String, String> parameters(String query, String origin) {
        Map<String, String> parameters = new TreeMap<>();
        for (String parameter : query.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            String value = parts.length == 2 ? parts[1] : "";
            boolean isValid = switch (parts[0]) {
                case "sslmode" -> value.matches("disable|require|verify-ca|verify-full");
                case "sslrootcert" -> !value.isEmpty() && !value.matches(".*%(00|(?!\\p{XDigit}{2})).*");
                case "jdbcPort", "httpPort", "clusterPort" -> isPort(value);
                default -> throw invalid(origin,
                        "its parameters can be sslmode, sslrootcert, jdbcPort, httpPort and clusterPort");
            };
            if (!isValid || parameters.put(parts[0], URLDecoder.decode(value.replace("+", "%2B"), UTF_8)) != null) {
                throw invalid(origin, "the parameter " + parts[0] + " is repeated or has an invalid value");
            }
        }
        return parameters;
    }

    private static boolean isPort(String text) {
        return text.matches("[1-9]\\d{0,4}") && Integer.parseInt(text) <= 65_535;
    }

    private static ConfigException invalid(String origin, String remedy) {
        return new ConfigException("invalid URL in " + origin + ": " + remedy);
    }

    /** Returns this URL without a CA file. It then requires full verification, because a weaker mode is safe only with a private CA. */
    public ServerUrl withoutRoot() {
        Map<String, String> rest = new TreeMap<>(parameters);
        rest.remove("sslrootcert");
        rest.compute("sslmode", (_, mode) -> "disable".equals(mode) ? mode : "verify-full");
        return new ServerUrl(text.split("\\?", 2)[0] + rest.entrySet().stream()
                .map(one -> one.getKey() + "=" + one.getValue()).collect(Collectors.joining("&", "?", "")),
                servers, mount, rest, null);
    }

    /** Returns the text that a user accepts. It changes with the URL, and with the certificates that the URL trusts. */
    public String fingerprint() {
        try {
            return root == null
                    ? text
                    : text + " "
                            + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificates(root)));
        } catch (IOException | NoSuchAlgorithmException e) {
            throw new ConfigException("cannot read the certificates of " + text + ": " + e);
        }
    }

    private static byte[] certificates(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new NoSuchFileException(file.toString());
        }
        return Files.readAllBytes(file);
    }
}
