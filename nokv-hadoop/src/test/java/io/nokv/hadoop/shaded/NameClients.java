package io.nokv.hadoop.shaded;

import static io.nokv.hadoop.shaded.NameCall.DONE;
import static io.nokv.hadoop.shaded.NameCall.EXISTS;
import static io.nokv.hadoop.shaded.NameCall.MISSING;
import static io.nokv.hadoop.shaded.NameCall.OVER_QUOTA;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.hadoop.NokvFileSystem;
import io.nokv.hadoop.shaded.NameCall.Action;
import io.nokv.hadoop.shaded.NameCall.Client;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.permission.FsPermission;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** The translation of a {@link NameCall} for each of the four clients. */
final class NameClients implements AutoCloseable {
    private static final String BUCKET = "shared";

    /** The file that the last {@link Action#HOLD} has opened. */
    private InputStream held = InputStream.nullInputStream();

    private static String listing(Stream<String> names) {
        return names.sorted().collect(Collectors.joining(" "));
    }

    Client fuse(Path shared) {
        return new Client("fuse", EnumSet.complementOf(EnumSet.of(Action.HEAD)), false, call -> {
            try {
                return callFuse(shared, call);
            } catch (NoSuchFileException e) {
                return MISSING;
            } catch (FileAlreadyExistsException e) {
                return EXISTS;
            }
        });
    }

    private String callFuse(Path shared, NameCall call) throws IOException {
        Path path = shared.resolve(call.name());
        switch (call.action()) {
            case READ -> {
                return Files.readString(path);
            }
            case HOLD -> {
                held.close();
                held = Files.newInputStream(path);
                return new String(held.readAllBytes(), UTF_8);
            }
            case LIST -> {
                try (Stream<Path> entries = Files.list(path)) {
                    return listing(entries.map(entry -> entry.getFileName().toString()));
                }
            }
            case STAT -> {
                Map<String, Object> stat = Files.readAttributes(path, "unix:mode,uid,gid");
                assertEquals(stat.get("uid"), stat.get("gid"), "the group of " + path);
                return Integer.toOctalString((int) stat.get("mode") & 07777) + " " + stat.get("uid");
            }
            case PROTECT -> {
                String[] protection = call.argument().split(" ", -1);
                Files.setAttribute(path, "unix:mode", Integer.parseInt(protection[0], 8));
                Files.setAttribute(path, "unix:uid", Integer.valueOf(protection[1]));
                Files.setAttribute(path, "unix:gid", Integer.valueOf(protection[1]));
            }
            case HEAD -> throw new IllegalArgumentException("a file has no headers");
            case WRITE -> Files.writeString(path, call.argument());
            case CREATE -> Files.writeString(path, call.argument(), StandardOpenOption.CREATE_NEW);
            case APPEND -> Files.writeString(path, call.argument(), StandardOpenOption.APPEND);
            case TRUNCATE -> {
                try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
                    file.truncate(Long.parseLong(call.argument()));
                }
            }
            case LINK -> Files.createLink(shared.resolve(call.argument()), path);
            case RENAME -> Files.move(path, shared.resolve(call.argument()), StandardCopyOption.ATOMIC_MOVE);
            case UNLINK -> Files.delete(path);
        }
        return DONE;
    }

    /** @param python a session in which {@link ScriptedClient#connectFsspec} has defined {@code fs} */
    static Client python(PythonSession python) throws IOException {
        python.run("""
                def call(action, name, argument):
                    path = "/default/shared/" + name
                    try:
                        if action == "READ":
                            return fs.cat_file(path).decode()
                        if action == "LIST":
                            return " ".join(sorted(entry.rpartition("/")[2] for entry in fs.ls(path, detail=False)))
                        if action == "RENAME":
                            fs.mv(path, "/default/shared/" + argument)
                        elif action == "UNLINK":
                            fs.rm_file(path)
                        else:
                            fs.pipe_file(path, argument.encode(), mode="create" if action == "CREATE" else "overwrite")
                        return "%s"
                    except FileNotFoundError:
                        return "%s"
                    except FileExistsError:
                        return "%s"
                    except nokv.NokvError as error:
                        if error.reason != "QUOTA_EXCEEDED":
                            raise
                        return "%s"
                """.formatted(DONE, MISSING, EXISTS, OVER_QUOTA));
        return new Client("python",
                EnumSet.of(Action.READ, Action.LIST, Action.WRITE, Action.CREATE, Action.RENAME, Action.UNLINK), false,
                call -> python
                        .run("print(call('%s', '%s', '%s'))".formatted(call.action(), call.name(), call.argument())));
    }

    static Client s3(S3Client s3) {
        return new Client("s3",
                EnumSet.of(Action.READ, Action.LIST, Action.WRITE, Action.CREATE, Action.UNLINK, Action.HEAD), true,
                call -> {
                    try {
                        return callS3(s3, call);
                    } catch (S3Exception e) {
                        if ("QuotaExceeded".equals(e.awsErrorDetails().errorCode())) {
                            return OVER_QUOTA;
                        }
                        return switch (e.statusCode()) {
                            case 404 -> MISSING;
                            case 412 -> EXISTS;
                            default -> throw e;
                        };
                    }
                });
    }

    private static String callS3(S3Client s3, NameCall call) {
        String key = call.name();
        switch (call.action()) {
            case READ -> {
                return s3.getObjectAsBytes(get -> get.bucket(BUCKET).key(key)).asUtf8String();
            }
            case LIST -> {
                String names = listing(
                        s3.listObjectsV2(list -> list.bucket(BUCKET).prefix(key + "/")).contents().stream()
                                .map(object -> object.key().substring(key.length() + 1)));
                return names.isEmpty() ? MISSING : names;
            }
            case UNLINK -> {
                s3.headObject(head -> head.bucket(BUCKET).key(key)); // DeleteObject does not report a missing key.
                s3.deleteObject(delete -> delete.bucket(BUCKET).key(key));
            }
            case HEAD -> {
                HeadObjectResponse object = s3.headObject(head -> head.bucket(BUCKET).key(key));
                return object.metadata().get("label") + " " + object.metadata().get("mtime") + " "
                        + object.contentEncoding();
            }
            default -> s3.putObject(
                    put -> put.bucket(BUCKET).key(key).ifNoneMatch(call.action() == Action.CREATE ? "*" : null)
                            .metadata(Map.of("label", call.tag(), "mtime", call.tag())).contentEncoding(call.tag()),
                    RequestBody.fromString(call.argument()));
        }
        return DONE;
    }

    static Client hadoop(NokvFileSystem files) {
        return new Client("hadoop",
                EnumSet.complementOf(EnumSet.of(Action.LINK, Action.HOLD, Action.STAT, Action.HEAD)), true, call -> {
                    try {
                        return callHadoop(files, call);
                    } catch (FileNotFoundException e) {
                        return MISSING;
                    } catch (org.apache.hadoop.fs.FileAlreadyExistsException e) {
                        return EXISTS;
                    }
                });
    }

    private static org.apache.hadoop.fs.Path hadoopPath(String name) {
        return new org.apache.hadoop.fs.Path("/default/shared/" + name);
    }

    private static String callHadoop(NokvFileSystem files, NameCall call) throws IOException {
        var path = hadoopPath(call.name());
        switch (call.action()) {
            case READ -> {
                try (InputStream in = files.open(path)) {
                    return new String(in.readAllBytes(), UTF_8);
                }
            }
            case LIST -> {
                return listing(Stream.of(files.listStatus(path)).map(status -> status.getPath().getName()));
            }
            case UNLINK -> {
                return files.delete(path, false) ? DONE : MISSING;
            }
            case PROTECT -> {
                String[] protection = call.argument().split(" ", -1);
                files.setPermission(path, new FsPermission(protection[0]));
                files.setOwner(path, protection[1], protection[1]);
            }
            case TRUNCATE -> files.truncate(path, Long.parseLong(call.argument()));
            case RENAME -> files.rename(path, hadoopPath(call.argument()), Options.Rename.OVERWRITE);
            default -> {
                try (OutputStream out = call.action() == Action.APPEND
                        ? files.append(path)
                        : files.create(path, call.action() == Action.WRITE)) {
                    out.write(call.argument().getBytes(UTF_8));
                }
            }
        }
        return DONE;
    }

    @Override
    public void close() throws IOException {
        held.close();
    }
}
