package io.nokv.server.project;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import io.nokv.fsmeta.client.NamespaceClientOptions.Login;
import io.nokv.server.config.ConfigException;
import io.nokv.server.tls.CertificateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The logins that {@code nokv login} has stored for this user, with one private file for each server address. The Python client reads the same files.
 * Methods throw {@link ConfigException} if a file cannot be used.
 */
public final class StoredLogins {
    private static final String DEFAULT = "default";
    private static final String SUFFIX = ".json";

    /**
     * A login, which may be sent only to a server that its authority verifies.
     *
     * @param authority the file with the trusted certificates, or null for the system's trust store
     */
    public record Entry(Login login, @Nullable Path authority) {}

    private final Path directory;

    public StoredLogins(Environment environment) {
        directory = environment.userSettings().resolve("logins");
    }

    /** Returns the URL of the latest login, or null. */
    public @Nullable ServerUrl defaultUrl() {
        Path file = directory.resolve(DEFAULT);
        String text = read(file);
        return text == null ? null : ServerUrl.parse(text.strip(), file.toString(), directory);
    }

    /** Returns the login that every one of these HOST:PORT addresses has, or null. */
    public @Nullable Entry find(List<String> servers) {
        Entry first = entry(fileOf(servers.getFirst()));
        return first != null && servers.stream().skip(1).allMatch(server -> first.equals(entry(fileOf(server))))
                ? first
                : null;
    }

    /** Returns a login for a server of this machine, under any of its host names, or null. */
    public @Nullable Entry findLocal(int port, Path trusted) {
        return localFiles(port, trusted).findFirst().map(this::entry).orElse(null);
    }

    /** Returns the files of the logins for a server of this machine. They are read lazily. */
    private Stream<Path> localFiles(int port, Path trusted) {
        if (!directory.isAbsolute() || !Files.isDirectory(directory) || !Files.isReadable(directory)) {
            return Stream.empty();
        }
        List<Path> ofPort;
        try (Stream<Path> files = Files.list(directory)) {
            ofPort = files.filter(one -> one.toString().endsWith("_" + port + SUFFIX)).sorted().toList();
        } catch (IOException e) {
            throw new ConfigException("cannot list " + directory + ": " + e);
        }
        return ofPort.stream().filter(file -> {
            Entry entry = entry(file);
            return entry != null && entry.authority() != null
                    && CertificateFiles.read(trusted).containsAll(CertificateFiles.read(entry.authority()));
        });
    }

    /** Replaces a login wherever it is stored for one of these HOST:PORT addresses. Returns whether it was stored. */
    public boolean replace(List<String> servers, Login old, Login login) {
        return replaceIn(servers.stream().map(this::fileOf).toList(), old, login);
    }

    /** Replaces a login wherever {@link #findLocal} can find it. Returns whether it was stored. */
    public boolean replaceLocal(int port, Path trusted, Login old, Login login) {
        return replaceIn(localFiles(port, trusted).toList(), old, login);
    }

    private boolean replaceIn(List<Path> files, Login old, Login login) {
        boolean found = false;
        for (Path file : files) {
            Entry entry = entry(file);
            if (entry != null && entry.login().equals(old)) {
                write(file, encode(new Entry(login, entry.authority())));
                found = true;
            }
        }
        return found;
    }

    /** Stores certificates for an {@link Entry}, and returns their file. That alone trusts them for no server. */
    public Path addAuthority(List<X509Certificate> certificates) {
        String pem = CertificateFiles.pem(certificates);
        return write(directory.resolve(digest(pem) + ".crt"), pem);
    }

    /** Stores a login for each server of a URL, and makes that URL the default. */
    public void add(ServerUrl url, Entry entry) {
        url.servers().forEach(server -> write(fileOf(server), encode(entry)));
        write(directory.resolve(DEFAULT), url.text() + "\n");
    }

    private static String encode(Entry entry) {
        Login login = entry.login();
        ObjectNode fields = JsonNodeFactory.instance.objectNode();
        if (login.tokenFile() == null) {
            fields.put("user", login.user()).put("password", login.password());
        } else {
            fields.put("tokenFile", login.tokenFile().toString());
        }
        if (entry.authority() != null) {
            fields.put("authority", String.valueOf(entry.authority().getFileName()));
        }
        return fields + "\n";
    }

    /** Deletes the logins of these addresses, and the default URL if it has one of them. Returns whether there was any. */
    public boolean remove(List<String> servers) {
        List<Path> files = servers.stream().map(this::fileOf).toList();
        ServerUrl current = defaultUrl();
        try {
            boolean found = current != null && current.servers().stream().map(this::fileOf).anyMatch(files::contains)
                    && Files.deleteIfExists(directory.resolve(DEFAULT));
            for (Path file : files) {
                found |= file.isAbsolute() && Files.deleteIfExists(file);
            }
            return found;
        } catch (IOException e) {
            throw new ConfigException("cannot delete a login in " + directory + ": " + e);
        }
    }

    /** Records this user's TLS settings for a URL that folders share with other users. */
    public void addPersonalUrl(ServerUrl shared, ServerUrl personal) {
        write(directory.resolve(digest(shared.text()) + ".url"), personal.text() + "\n");
    }

    /** Returns the URL of {@link #addPersonalUrl}, or else the shared one. */
    public ServerUrl personalUrl(ServerUrl shared) {
        Path file = directory.resolve(digest(shared.text()) + ".url");
        String text = read(file);
        return text == null ? shared : ServerUrl.parse(text.strip(), file.toString(), directory);
    }

    private static String digest(String text) {
        return Hashing.sha256().hashString(text, UTF_8).toString();
    }

    private Path fileOf(String server) {
        return directory.resolve(server.toLowerCase(Locale.ROOT).replace(':', '_') + SUFFIX);
    }

    private @Nullable Entry entry(Path file) {
        String text = read(file);
        if (text == null) {
            return null;
        }
        try {
            JsonNode fields = new JsonMapper().readTree(text);
            return new Entry(fields.has("tokenFile")
                    ? Login.ofTokenFile(Path.of(fields.required("tokenFile").asText()))
                    : new Login(fields.required("user").asText(), fields.required("password").asText()),
                    fields.has("authority") ? directory.resolve(fields.required("authority").asText()) : null);
        } catch (IOException | IllegalArgumentException _) {
            // The parser's message could quote the password.
            throw new ConfigException(file + " is damaged; delete it, and run nokv login again");
        }
    }

    private static @Nullable String read(Path file) {
        if (!file.isAbsolute() || !Files.exists(file)) {
            return null;
        }
        try {
            if (!PrivateFiles.isPrivate(file)) {
                throw new ConfigException("other users can access the stored login " + file + "; run chmod 600 on it");
            }
            return Files.readString(file);
        } catch (IOException e) {
            throw new ConfigException("cannot read " + file + ": " + e);
        }
    }

    private Path write(Path file, String text) {
        if (!directory.isAbsolute()) {
            throw new ConfigException("cannot store a login; set HOME or XDG_CONFIG_HOME to an absolute path");
        }
        try {
            PrivateFiles.createDirectory(directory);
            PrivateFiles.write(file, text);
            return file;
        } catch (IOException e) {
            throw new ConfigException("cannot write " + file + ": " + e);
        }
    }
}
