package io.nokv.server.cli.transfer;

import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Millis;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code nokv import --follow}. */
final class FollowArguments {
    private static final int MIN_SECRET_CHARS = 16;
    private static final long MAX_SECRET_BYTES = 4_096;
    private static final long MAX_COMPARE_MILLIS = 365L * 24 * 3_600_000;

    @Option(names = "--follow", description = "Keeps the directory equal to the source until the command is stopped. Requires a running server, and excludes "
            + "--dry-run, --json and --rejects.")
    boolean follow;

    @Option(names = "--events", paramLabel = "FROM", description = "Where --follow learns of changes: inotify, stdin, stdin0 (paths that end with NUL), none, the "
            + "URL of an SQS queue, or webhook://HOST:PORT. Default: inotify for a directory, none for a bucket.")
    private @Nullable String events;

    @Option(names = "--webhook-secret-file", paramLabel = "FILE", description = "A file with the token that a bucket's notifications must carry with --events webhook://HOST:PORT. The token has at "
            + "least 16 characters.")
    private @Nullable Path secretFile;

    @Option(names = "--compare-every", paramLabel = "TIME", converter = Millis.class, description = "The pause between two comparisons of the whole source. Default: "
            + "1h, or 1min without events.")
    private @Nullable Long compareMillis;

    /** The sources of events. */
    enum Events {
        NONE, INOTIFY, STDIN, STDIN0, SQS, WEBHOOK
    }

    private static CommandFailure usage(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }

    /** Returns the source of events, and rejects options that do not fit it. */
    Events events(boolean ofBucket) {
        if (!follow && (events != null || secretFile != null || compareMillis != null)) {
            throw usage("--events, --webhook-secret-file and --compare-every require --follow");
        }
        Events kind = switch (Objects.requireNonNullElse(events, ofBucket ? "none" : "inotify")) {
            case "none" -> Events.NONE;
            case "inotify" -> Events.INOTIFY;
            case "stdin" -> Events.STDIN;
            case "stdin0" -> Events.STDIN0;
            case String url when url.startsWith("webhook://") -> Events.WEBHOOK;
            case String url when url.matches("https?://.*") -> Events.SQS;
            default -> throw usage("--events must be inotify, stdin, stdin0, none, the URL of an SQS queue or"
                    + " webhook://HOST:PORT, not " + events);
        };
        if (ofBucket ? kind == Events.INOTIFY : (kind == Events.SQS || kind == Events.WEBHOOK)) {
            throw usage("--events " + events + " cannot be used with a " + (ofBucket ? "bucket" : "directory"));
        }
        if ((kind == Events.WEBHOOK) != (secretFile != null)) {
            throw usage("--events webhook://HOST:PORT and --webhook-secret-file require each other");
        }
        if (compareMillis != null && (compareMillis <= 0 || compareMillis > MAX_COMPARE_MILLIS)) {
            throw usage("--compare-every must be positive and at most a year");
        }
        return kind;
    }

    long compareMillis(Events kind) {
        return Objects.requireNonNullElse(compareMillis, kind == Events.NONE ? 60_000L : 3_600_000L);
    }

    URI url() {
        try {
            URI url = URI.create(String.valueOf(events));
            if (url.getHost() != null) {
                return url;
            }
        } catch (IllegalArgumentException _) {
            // Reported below.
        }
        throw usage("--events " + events + " is not a valid URL");
    }

    InetSocketAddress webhookAddress() {
        if (url().getPort() < 0 || url().getPort() > 0xFFFF) {
            throw usage("--events " + events + " needs a port");
        }
        return new InetSocketAddress(url().getHost(), url().getPort());
    }

    String secret() {
        Path file = Objects.requireNonNull(secretFile);
        try {
            String secret = Files.size(file) > MAX_SECRET_BYTES
                    ? ""
                    : Files.readString(file).replace("\uFEFF", "").strip();
            if (secret.length() < MIN_SECRET_CHARS || !secret.matches("\\p{Graph}+")) {
                throw usage(file + " must contain one token of at least " + MIN_SECRET_CHARS
                        + " ASCII characters, without spaces");
            }
            return secret;
        } catch (IOException e) {
            throw usage("cannot read the secret in " + file + ": " + e);
        }
    }
}
