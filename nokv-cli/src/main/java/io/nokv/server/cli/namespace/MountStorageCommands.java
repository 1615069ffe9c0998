package io.nokv.server.cli.namespace;

import io.nokv.base.error.WarningCode;
import io.nokv.content.BlobDirectory;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.project.DatabaseChoice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that show and set the blob store and the location prefixes of a mount. */
final class MountStorageCommands {
    private MountStorageCommands() {}

    private static Table table(Mount mount) {
        MountStorage storage = mount.storage();
        Table table = new Table("setting", "value");
        addIfSet(table, "blob_store", storage.blobStore());
        storage.locationPrefixes().forEach(prefix -> table.row("location_prefix", prefix));
        addIfSet(table, "s3_endpoint", storage.s3Endpoint());
        addIfSet(table, "s3_region", storage.s3Region());
        addIfSet(table, "inline_bytes", storage.inlineBytes() == 0 ? "" : Integer.toString(storage.inlineBytes()));
        mount.options().forEach(option -> table.row(option.label(), "true"));
        return table;
    }

    private static void addIfSet(Table table, String setting, String value) {
        if (!value.isEmpty()) {
            table.row(setting, value);
        }
    }

    @Command(name = "storage", description = "Shows the blob store, the location prefixes and the options of a mount.", footer = {
            "",
            "Example: nokv mount storage datasets"})
    static final class Show extends NamespaceCommand implements NamespaceCommand.Inspection {
        @Parameters(paramLabel = "MOUNT", description = "The name of the mount.")
        private String name = "";

        Show(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            return table(namespace.mount(name));
        }
    }

    @Command(name = "set-storage", description = {
            "Sets the blob store, the location prefixes and the options of a mount.",
            "An omitted setting stays, and an empty value removes it. No bytes are moved."}, footer = {"",
                    "Example: nokv mount set-storage datasets --blob-store s3://blobs/datasets --location-prefix s3://photos/"})
    static final class Change extends NamespaceCommand {
        private static final long SAMPLE_RETRY_MILLIS = 2_000;

        @Parameters(paramLabel = "MOUNT", description = "The name of the mount.")
        private String name = "";

        @Option(names = "--blob-store", paramLabel = "URL", description = "Where clients store blobs: an absolute directory or s3://bucket/prefix.")
        private @Nullable String blobStore;

        @Option(names = "--blob-directory", paramLabel = "DIRECTORY", description = "The directory in which the S3 and FUSE examples of 0.2.0 or 0.3.0 "
                + "stored this mount's bytes. Converts its plain files, and sets the blob store within it.")
        private @Nullable Path blobDirectory;

        @Option(names = "--location-prefix", paramLabel = "URL", description = "A URL below which clients may read locations. Repeat it to list all prefixes.")
        private @Nullable List<String> prefixes;

        @Option(names = "--endpoint", paramLabel = "URL", description = "The address of an S3 service other than AWS.")
        private @Nullable String endpoint;

        @Option(names = "--region", paramLabel = "REGION", description = "The S3 region.")
        private @Nullable String region;

        @Option(names = "--inline-bytes", paramLabel = "N", description = "Gateways store a new file of up to N bytes in the database. At most 4096; 0 turns it off.")
        private @Nullable Integer inlineBytes;

        @Option(names = "--serve-blobs", arity = "0..1", paramLabel = "BOOL", description = "Whether clients can read and write blobs through the server. "
                + "A user who may read a file then gets its bytes without access to the blob store.")
        private @Nullable Boolean serveBlobs;

        @Option(names = "--posix-defaults", arity = "0..1", paramLabel = "BOOL", description = "Whether the server supplies the owner, mode and ACL that a "
                + "client omits from a new entry. Existing entries do not change.")
        private @Nullable Boolean posixDefaults;

        @Option(names = "--private-files", arity = "0..1", paramLabel = "BOOL", description = "Whether an entry without permissions for the group "
                + "and others is private to the login that created it.")
        private @Nullable Boolean privateFiles;

        private final Terminal terminal;

        Change(Terminal terminal) {
            super(terminal);
            this.terminal = terminal;
        }

        @Override
        protected Table ask(Namespace namespace) {
            if (blobDirectory != null) {
                blobStore = convert(namespace, blobDirectory).toString();
            }
            boolean setsStorage = blobStore != null || prefixes != null || endpoint != null || region != null
                    || inlineBytes != null;
            if (!setsStorage && serveBlobs == null && posixDefaults == null && privateFiles == null) {
                throw new CommandFailure(ExitCode.USAGE,
                        "nothing to set; pass --blob-store, --location-prefix, --endpoint, --region, --inline-bytes, --serve-blobs, --posix-defaults or --private-files");
            }
            if (setsStorage) {
                setStorage(namespace);
            }
            if (serveBlobs != null) {
                namespace.contents().setOption(name, MountOption.SERVE_BLOBS, serveBlobs);
            }
            if (posixDefaults != null) {
                namespace.contents().setOption(name, MountOption.POSIX_DEFAULTS, posixDefaults);
            }
            if (privateFiles != null) {
                boolean turnsOn = privateFiles && !namespace.mount(name).has(MountOption.PRIVATE_FILES);
                namespace.contents().setOption(name, MountOption.PRIVATE_FILES, privateFiles);
                if (turnsOn) {
                    terminal.warn(WarningCode.EXPOSED_DATA,
                            "entries from before format 9, and imported or pushed entries,"
                                    + " stay shared whatever their modes, and a chmod that would make such an entry private fails;"
                                    + " to protect the entry, " + Creator.PRIVACY_REMEDY);
                }
            }
            return table(namespace.mount(name));
        }

        /** Converts the plain files in a blob directory, and returns the blob store within it. */
        private Path convert(Namespace namespace, Path directory) {
            if (blobStore != null || !Files.isDirectory(directory)) {
                throw new CommandFailure(ExitCode.USAGE, blobStore != null
                        ? "--blob-directory sets the blob store; omit --blob-store"
                        : "the blob directory " + directory + " does not exist");
            }
            try {
                BlobDirectory.Converted converted = BlobDirectory.convert(namespace, name, directory);
                terminal.err().println("plain files that were converted to blobs: " + converted.files());
                return converted.blobStore();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void setStorage(Namespace namespace) {
            MountStorage old = namespace.mount(name).storage();
            MountStorage now = namespace.contents().setStorage(name, new MountStorage(
                    Objects.requireNonNullElse(blobStore, old.blobStore()),
                    prefixes == null
                            ? old.locationPrefixes()
                            : prefixes.stream().filter(url -> !url.isEmpty()).toList(),
                    Objects.requireNonNullElse(endpoint, old.s3Endpoint()),
                    Objects.requireNonNullElse(region, old.s3Region()),
                    Objects.requireNonNullElse(inlineBytes, old.inlineBytes()))).storage();
            if (!old.withInlineBytes(0).withLocationPrefixes(List.of())
                    .equals(now.withInlineBytes(0).withLocationPrefixes(List.of()))) {
                warn(namespace, old, now);
            }
        }

        private void warn(Namespace namespace, MountStorage old, MountStorage now) {
            List<String> warnings = new ArrayList<>();
            if (!old.blobStore().isEmpty() && !old.blobStore().equals(now.blobStore())) {
                warnings.add("no blobs were moved; files whose bytes are only in " + old.blobStore()
                        + " cannot be read until you copy them or set that blob store again");
            }
            String directory = now.blobStore().startsWith("file:")
                    ? URI.create(now.blobStore()).getPath()
                    : now.blobStore();
            if (directory.startsWith("/") && !Files.isDirectory(Path.of(directory))) {
                warnings.add(directory
                        + " is not a directory on this machine; check the path, or create it with nokv blobs claim");
            }
            S3Settings brief = new S3Settings(null, null, null, null, false, null, null, false, SAMPLE_RETRY_MILLIS);
            try (MountContents contents = MountContents.open(namespace, name, ContentOptions.DEFAULT.withS3(brief))) {
                BlobSample.problem(contents).ifPresent(warnings::add);
            } catch (IOException e) {
                warnings.add("cannot open the blob store: " + e.getMessage());
            }
            warnings.forEach(warning -> terminal.warn(WarningCode.MISSING_BLOBS, warning));
            if (!warnings.isEmpty()) {
                terminal.err()
                        .println("To undo this, run: nokv mount set-storage " + name + " --blob-store "
                                + quoted(old.blobStore())
                                + " --endpoint " + quoted(old.s3Endpoint()) + " --region " + quoted(old.s3Region())
                                + (where().choice().source() == DatabaseChoice.Source.OPTION
                                        ? ", with the same options for the database"
                                        : ""));
            }
        }

        private static String quoted(String word) {
            return "'" + word.replace("'", "'\\''") + "'";
        }
    }
}
