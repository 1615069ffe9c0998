package io.nokv.gateway.fuse;

import static io.nokv.gateway.SecuredServer.MOUNT;
import static io.nokv.gateway.fuse.Colleagues.BUCKET;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.FileAppender;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.fuse.Colleagues.Login;
import io.nokv.gateway.fuse.PrivateTree.Node;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Directories;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Compares what each login reads and changes through gRPC, served bytes, the console, S3 and a mount with a model of private entries.
 * {@code -Dnokv.seconds=N} continues with further trees for N seconds.
 */
@Tag(Tier.SYSTEM)
final class PrivateClientsModelTest {
    private static final List<Integer> FILE_MODES = List.of(0600, 0400, 0644, 0640);
    private static final List<Integer> DIRECTORY_MODES = List.of(0700, 0700, 0755, 0750, 0701);
    private static final Set<Reason> DENIALS = Set.of(Reason.PERMISSION_DENIED, Reason.NOT_FOUND, Reason.NOT_PERMITTED);
    private static final Pattern NAME = Pattern.compile("name[0-9]+");
    private static final FileName COPY = FileName.of("copy");

    private interface Call {
        void run() throws Exception;
    }

    /** The number of successes and failures of each kind of call. */
    private final Map<String, Integer> tally = new TreeMap<>();

    @Test
    void onlyItsCreatorReadsAPrivateEntry(@TempDir Path scratch) {
        TestMount.assumeMountable();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", 0));
        TestSeed.check(PrivateClientsModelTest.class, random -> assertDoesNotThrow(() -> {
            int trees = 0;
            for (; trees == 0 || System.nanoTime() < end; trees++) {
                Path directory = Files.createDirectory(scratch.resolve("tree"));
                try (Colleagues team = new Colleagues(directory)) {
                    new Model(team, random).run(trees == 0 ? 4 : 12);
                }
                Directories.delete(directory);
            }
            System.out.println(trees + " trees: " + tally);
            for (String way : List.of("gRPC read", "served bytes", "console read", "S3 read", "mount read")) {
                assertTrue(tally.containsKey(way + " allowed") && tally.containsKey(way + " denied"), way);
            }
        }));
    }

    private static boolean succeeds(Call call) throws Exception {
        try {
            call.run();
            return true;
        } catch (AccessDeniedException | NoSuchFileException _) {
            return false;
        } catch (IOException e) {
            // A mount can open a file under its lease, so that only the read fails.
            if (!"Permission denied".equals(e.getMessage())) {
                throw e;
            }
            return false;
        } catch (NamespaceException e) {
            if (!DENIALS.contains(e.reason())) {
                throw e;
            }
            return false;
        } catch (S3Exception e) {
            if (e.statusCode() != 403 && e.statusCode() != 404) {
                throw e;
            }
            return false;
        }
    }

    /** One random history. */
    private final class Model {
        private final Colleagues team;
        private final LocalNamespace all;
        private final RandomGenerator random;
        private final PrivateTree live = new PrivateTree(0, new TreeMap<>());
        private final List<PrivateTree> versions = new ArrayList<>();
        /** The names that each login has been able to see, and the texts that it has been able to read, at some version. */
        private final Map<String, Set<String>> known = new HashMap<>();
        private final Map<Long, Node> removed = new TreeMap<>();
        private int count;

        Model(Colleagues team, RandomGenerator random) {
            this.team = team;
            this.all = team.server.namespace();
            this.random = random;
        }

        private <T> T any(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }

        private Set<String> known(Login login) {
            return known.computeIfAbsent(login.name(), _ -> new TreeSet<>());
        }

        private boolean expect(String way, boolean isAllowed, Object subject, Call call) throws Exception {
            assertEquals(isAllowed, succeeds(call), () -> way + " of " + subject + " in " + live);
            tally.merge(way + (isAllowed ? " allowed" : " denied"), 1, Integer::sum);
            return isAllowed;
        }

        void run(int rounds) throws Exception {
            // Each run has a blob that one login may read and another may not, and later such a directory.
            Login ada = team.logins.getFirst();
            create(ada, team.top, 0600, newText(true));
            for (int round = 0; round < rounds; round++) {
                if (round == 2) {
                    create(ada, create(ada, team.top, 0700, null), 0644, newText(true));
                }
                for (int i = 0; i < 8 && round > 0; i++) {
                    change(any(team.logins));
                    recordKnowledge();
                }
                recordKnowledge();
                versions.add(new PrivateTree(all.readVersion(), new TreeMap<>(live.nodes())));
                for (Login login : round == 0 ? team.logins : team.logins.subList(0, 2)) {
                    for (PrivateTree tree : List.of(live, any(versions))) {
                        checkCalls(login, tree);
                        checkConsole(login, tree);
                    }
                    checkMount(login);
                    checkS3(login);
                    checkSummaries(login);
                    checkTrash(login);
                }
            }
            checkPrivateDirectoryInTrash();
        }

        /** A colleague cannot sum such a directory, but must still be able to list the trash. */
        private void checkPrivateDirectoryInTrash() throws Exception {
            NamespaceClient ada = team.logins.getFirst().grpc();
            ada.apply(new Mutation.Create(MOUNT, team.top, FileName.of("keys"), NewInode.directory(0700)), null);
            ada.apply(new Mutation.RemoveSubtree(MOUNT, team.top, FileName.of("keys")), null);
            Login ben = team.logins.get(1);
            assertTrue(page(ben, "trash").contains("/top/keys"));
            String listed = CapturedRun.of(Stream.concat(Stream.of("trash", "list", "--addr", team.server.address()),
                    team.server.arguments(ben.name()).stream()).toArray(String[]::new)).expect(0).out();
            assertTrue(listed.contains("/top/keys"), listed);
        }

        private void recordKnowledge() {
            for (Login login : team.logins) {
                for (Node node : live.visible(login.name())) {
                    known(login).add(node.name());
                    if (node.text() != null && !node.excludes(login.name())) {
                        known(login).add(node.text());
                    }
                }
            }
        }

        private String newText(boolean isBlob) {
            return "text" + count++ + (isBlob ? "-".repeat(Colleagues.INLINE_BYTES) : "");
        }

        private void change(Login login) throws Exception {
            String user = login.name();
            long parent = any(Stream.concat(Stream.of(team.top),
                    live.nodes().values().stream().filter(node -> node.text() == null).map(Node::inode)).toList());
            int kind = live.nodes().isEmpty() ? 0 : random.nextInt(13);
            if (kind < 7) {
                create(login, parent, any(kind < 3 ? DIRECTORY_MODES : FILE_MODES),
                        kind < 3 ? null : newText(random.nextBoolean()));
                return;
            }
            Node node = any(List.copyOf(live.nodes().values()));
            long inode = node.inode();
            Path mounted = login.mounted().resolve(live.key(inode));
            FileName name = FileName.of(node.name());
            if (kind < 10) {
                Node next = new Node(inode, node.parent(), node.name(), node.creator(),
                        any(node.text() == null ? DIRECTORY_MODES : FILE_MODES), node.text());
                // A mount may skip a chmod that changes nothing.
                if (expect("chmod", live.opens(user, inode) && !next.excludes(user), List.of(user, next),
                        next.mode() != node.mode() && random.nextBoolean()
                                ? () -> Files.setAttribute(mounted, "unix:mode", next.mode())
                                : () -> login.grpc().apply(new Mutation.SetAttr(MOUNT, inode, next.mode(), null, null,
                                        null, null, null, null), null))) {
                    live.nodes().put(inode, next);
                }
            } else if (kind == 10 && node.text() != null) {
                String text = newText(random.nextBoolean());
                if (expect("overwrite", live.opens(user, inode), List.of(user, node),
                        () -> Files.writeString(mounted, text))) {
                    live.nodes().put(inode,
                            new Node(inode, node.parent(), node.name(), node.creator(), node.mode(), text));
                }
            } else if (kind == 11 && parent != node.parent() && !live.chain(parent).contains(node)) {
                if (expect("rename", live.opens(user, node.parent()) && live.opens(user, parent), List.of(user, node),
                        () -> login.grpc().apply(new Mutation.Rename(MOUNT, node.parent(), name, MOUNT, parent, name,
                                Mutation.RenameMode.NO_REPLACE), null))) {
                    live.nodes().put(inode,
                            new Node(inode, parent, node.name(), node.creator(), node.mode(), node.text()));
                }
            } else if (kind == 12 && expect("removal", live.opens(user, node.parent()), List.of(user, node),
                    () -> login.grpc().apply(new Mutation.RemoveSubtree(MOUNT, node.parent(), name), null))) {
                live.below(inode).forEach(each -> removed.put(each.inode(), live.nodes().remove(each.inode())));
            }
        }

        /** Returns the new inode, or 0 if the login may not create it. */
        private long create(Login login, long parent, int mode, String text) throws Exception {
            String name = "name" + count++;
            String key = parent == team.top ? name : live.key(parent) + "/" + name;
            Call call = () -> {
                long inode = login.grpc().apply(new Mutation.Create(MOUNT, parent, FileName.of(name),
                        text == null ? NewInode.directory(mode) : NewInode.file(mode)), null).entry().inode();
                if (text != null) {
                    try (FileAppender out = login.contents().append(inode)) {
                        out.write(text.getBytes(UTF_8));
                    }
                }
            };
            if (mode == 0644 && text != null) {
                call = () -> login.s3().putObject(put -> put.bucket(BUCKET).key(key), RequestBody.fromString(text));
            } else if ((mode == 0600 || mode == 0700) && random.nextBoolean()) {
                call = () -> createInMount(login.mounted().resolve(key), text);
            }
            if (expect("creation", live.opens(login.name(), parent), List.of(login.name(), key), call)) {
                long inode = all.lookup(MOUNT, parent, FileName.of(name), 0).inode();
                live.nodes().put(inode, new Node(inode, parent, name, login.name(), mode, text));
                return inode;
            }
            return 0;
        }

        private static void createInMount(Path path, String text) throws IOException {
            var mode = PosixFilePermissions
                    .asFileAttribute(PosixFilePermissions.fromString(text == null ? "rwx------" : "rw-------"));
            if (text == null) {
                Files.createDirectory(path, mode);
            } else {
                Files.writeString(Files.createFile(path, mode), text);
            }
        }

        private static Set<String> namesIn(String text) {
            return NAME.matcher(text).results().map(MatchResult::group).collect(Collectors.toCollection(TreeSet::new));
        }

        private static Set<String> children(PrivateTree tree, Node directory) {
            return tree.nodes().values().stream().filter(node -> node.parent() == directory.inode()).map(Node::name)
                    .collect(Collectors.toSet());
        }

        /** Returns whether a login may open an entry at a version. A file that was made private later is closed. */
        private boolean opens(Login login, PrivateTree tree, Node node) {
            Node last = live.nodes().getOrDefault(node.inode(), removed.getOrDefault(node.inode(), node));
            return tree.opens(login.name(), node.inode()) && (node.text() == null || !last.excludes(login.name()));
        }

        private void checkCalls(Login login, PrivateTree tree) throws Exception {
            for (Node node : tree.nodes().values()) {
                boolean opens = opens(login, tree, node);
                List<?> subject = List.of(login.name(), node, tree.version());
                expect("gRPC stat", tree.opens(login.name(), node.parent()), subject,
                        () -> login.grpc().stat(MOUNT, EntryPath.of(tree.path(node.inode())), tree.version()));
                if (node.text() == null) {
                    expect("gRPC listing", opens, subject,
                            () -> assertEquals(children(tree, node),
                                    login.grpc().readDirPlus(MOUNT, node.inode(), null, 1_000, tree.version()).entries()
                                            .stream().map(entry -> entry.name().escaped())
                                            .collect(Collectors.toSet())));
                    continue;
                }
                expect("gRPC read", opens, subject, () -> assertEquals(node.text(),
                        new String(login.contents().readAll(node.inode(), tree.version()), UTF_8)));
                Content content = all.contents().read(MOUNT, node.inode(), 0, 0, 10, tree.version()).content();
                if (content.extents().isEmpty()) {
                    continue;
                }
                Node now = live.nodes().get(node.inode());
                // The rights of the latest version also serve the bytes that it still has. Those in the trash are not modelled.
                if (now != null) {
                    expect("served bytes",
                            opens || (node.text().equals(now.text()) && live.opens(login.name(), node.inode())),
                            subject, () -> readExtent(login, node, tree.version(), content.extents().getFirst()));
                }
                if (now != null && !known(login).contains(node.text())) {
                    expect("reuse of a blob", false, subject, () -> login.grpc().transact(List.of(
                            Change.create(MOUNT, EntryPath.of("/" + BUCKET + "/" + COPY), NewInode.file(0644)),
                            new Mutation.WriteContent(MOUNT, Mutation.resultOf(0), new ContentChange.Replace(content))),
                            null));
                }
            }
        }

        private static void readExtent(Login login, Node file, long version, Extent extent) {
            byte[] bytes = new byte[(int) extent.length()];
            login.grpc().contents().transfers().read(MOUNT,
                    List.of(new BlobTransfers.Read(new BlobTransfers.Range(file.inode(), version, extent), bytes, 0)));
            assertEquals(file.text(), new String(bytes, UTF_8));
        }

        private String page(Login login, String request) throws Exception {
            HttpResponse<String> response = team.console(login, request);
            if (response.statusCode() == 403 || response.statusCode() == 404) {
                throw new AccessDeniedException(request);
            }
            assertEquals(200, response.statusCode(), () -> request + ": " + response.body());
            return response.body();
        }

        private void checkConsole(Login login, PrivateTree tree) throws Exception {
            for (Node node : tree.nodes().values()) {
                String query = "?at=" + tree.version() + "&path=" + tree.path(node.inode());
                boolean opens = opens(login, tree, node);
                List<?> subject = List.of(login.name(), query);
                if (node.text() == null) {
                    Set<String> names = new TreeSet<>(children(tree, node));
                    names.addAll(namesIn(query));
                    expect("console listing", opens, subject,
                            () -> assertEquals(names, namesIn(page(login, "browse" + query))));
                } else {
                    expect("console read", opens, subject,
                            () -> assertEquals(node.text(), page(login, "content" + query)));
                    expect("console details", tree.opens(login.name(), node.parent()), subject,
                            () -> assertTrue(!page(login, "entry" + query).contains(node.text()) || opens));
                }
            }
        }

        /** The pages that sum or compare trees show only visible names. */
        private void checkSummaries(Login login) throws Exception {
            List<Node> visible = live.visible(login.name());
            Set<String> names = visible.stream().map(Node::name).collect(Collectors.toSet());
            long directory = any(Stream.concat(Stream.of(team.top),
                    visible.stream().filter(node -> node.text() == null).map(Node::inode)).toList());
            for (String request : List.of("space", "files", "treemap", "trees", "versions")) {
                String query = request + "?path=" + live.path(directory).replaceFirst("/$", "");
                boolean isShown = succeeds(() -> {
                    String body = page(login, query);
                    assertTrue(names.containsAll(namesIn(body)), () -> login.name() + " " + query + ": " + body);
                });
                assertTrue(isShown || !live.opens(login.name(), directory), query);
            }
            PrivateTree since = any(versions);
            expect("console comparison",
                    Stream.of(since, live).allMatch(tree -> tree.visible(login.name()).size() == tree.nodes().size()),
                    List.of(login.name(), since),
                    () -> page(login, "diff?path=/" + BUCKET + "&since=" + since.version()));
        }

        /** A file in the trash is readable only if its directories there, and those from which they were removed, are open now. */
        private void checkTrash(Login login) throws Exception {
            for (Node file : removed.values().stream().filter(node -> node.text() != null).toList()) {
                expect("read in the trash", opensInTrash(login.name(), file.inode()), List.of(login.name(), file),
                        () -> assertEquals(file.text(), new String(login.contents().readAll(file.inode(), 0), UTF_8)));
            }
            for (String name : namesIn(page(login, "trash"))) {
                assertTrue(known(login).contains(name) || removed.values().stream().anyMatch(
                        node -> node.name().equals(name) && opensInTrash(login.name(), node.parent())), name);
            }
        }

        private boolean opensInTrash(String login, long inode) {
            Map<Long, Node> nodes = new HashMap<>(removed);
            nodes.putAll(live.nodes());
            return new PrivateTree(0, nodes).opens(login, inode);
        }

        private void checkMount(Login login) throws Exception {
            for (Node node : live.nodes().values()) {
                Path path = login.mounted().resolve(live.key(node.inode()));
                boolean opens = live.opens(login.name(), node.inode());
                List<?> subject = List.of(login.name(), node);
                expect("mount stat", live.opens(login.name(), node.parent()), subject,
                        () -> assertEquals(node.mode(), (int) Files.getAttribute(path, "unix:mode") & 0777));
                if (node.text() != null) {
                    expect("mount read", opens, subject, () -> assertEquals(node.text(), Files.readString(path)));
                } else {
                    expect("mount listing", opens, subject, () -> assertEquals(children(live, node), list(path)));
                }
            }
        }

        private static Set<String> list(Path directory) throws IOException {
            try (Stream<Path> entries = Files.list(directory)) {
                return entries.map(entry -> entry.getFileName().toString()).collect(Collectors.toSet());
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }

        private void checkS3(Login login) throws Exception {
            assertEquals(
                    live.visible(login.name()).stream().filter(node -> node.text() != null)
                            .map(node -> live.key(node.inode())).sorted().toList(),
                    login.s3().listObjectsV2Paginator(list -> list.bucket(BUCKET).maxKeys(1 + random.nextInt(9)))
                            .contents().stream().map(S3Object::key).filter(key -> !key.endsWith("/")).toList());
            for (Node node : live.nodes().values()) {
                String key = live.key(node.inode());
                boolean opens = live.opens(login.name(), node.inode());
                List<?> subject = List.of(login.name(), node);
                if (node.text() == null) {
                    if (!opens) {
                        checkS3Prefix(login, key + "/");
                    }
                    continue;
                }
                expect("S3 read", opens, subject, () -> assertEquals(node.text(),
                        login.s3().getObjectAsBytes(get -> get.bucket(BUCKET).key(key)).asUtf8String()));
                if (!opens) {
                    checkS3Copies(login, key);
                }
            }
        }

        /** The listing of a hidden directory fails or is empty. */
        private void checkS3Prefix(Login login, String prefix) throws Exception {
            boolean isListed = succeeds(() -> {
                var page = login.s3().listObjectsV2(list -> list.bucket(BUCKET).prefix(prefix).delimiter("/"));
                assertEquals(List.of(), page.commonPrefixes(), prefix);
                assertTrue(page.contents().stream().allMatch(object -> object.key().equals(prefix)), prefix);
            });
            tally.merge(isListed ? "S3 listing empty" : "S3 listing denied", 1, Integer::sum);
        }

        private void checkS3Copies(Login login, String key) throws Exception {
            String target = COPY.escaped();
            List<?> subject = List.of(login.name(), key);
            expect("S3 copy", false, subject, () -> login.s3().copyObject(
                    copy -> copy.sourceBucket(BUCKET).sourceKey(key).destinationBucket(BUCKET).destinationKey(target)));
            String id = login.s3().createMultipartUpload(create -> create.bucket(BUCKET).key(target)).uploadId();
            expect("S3 copy of a part", false, subject,
                    () -> login.s3().uploadPartCopy(copy -> copy.sourceBucket(BUCKET).sourceKey(key)
                            .destinationBucket(BUCKET).destinationKey(target).uploadId(id).partNumber(1)));
            login.s3().abortMultipartUpload(abort -> abort.bucket(BUCKET).key(target).uploadId(id));
        }
    }
}
