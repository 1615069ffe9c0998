package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.server.project.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The versions that a Git repository names, by either kind of pointer: in its reachable commits, stashes, indexes and work trees. */
public final class GitReferences {
    private static final List<String> PATHS = List.of("--", "*" + Pointer.SUFFIX, "*" + FolderTarget.FILE);
    private static final List<String> UNFINISHED = List.of("MERGE_HEAD", "CHERRY_PICK_HEAD", "REVERT_HEAD",
            "REBASE_HEAD", "MERGE_AUTOSTASH");
    /** The files in which a stopped rebase names its stash. They are no references. */
    private static final List<String> AUTOSTASHES = List.of("rebase-merge/autostash", "rebase-apply/autostash");
    private static final Pattern VERSION = Pattern.compile("^version: ?(\\d{1,19})\\s*$", Pattern.MULTILINE);
    private static final Pattern REFSPEC = Pattern.compile("remote\\.(.+)\\.fetch\n(.*)");
    private static final Pattern CHANGE = Pattern.compile(":\\d+ 100\\d+ \\w+ (\\w+) \\w+");

    /** A directory of a mount. */
    public record Place(String mount, String dataset) {}

    /** The versions in all pointers, including both sides of a conflict. */
    public final Set<Long> versions = new HashSet<>();
    /** The versions in the valid pointers of each dataset. */
    public final Map<Place, Set<Long>> datasets = new TreeMap<>(
            Comparator.comparing(Place::mount).thenComparing(Place::dataset));
    /** The valid pointers of tracked paths. */
    public final Set<Pointer> pointers = new HashSet<>();
    /** The paths of the pointers that name no version, in any commit or work tree. */
    public final Set<String> unreadable = new TreeSet<>();
    /** The paths of the pointers by the ids of their blobs. */
    private final Map<String, Set<String>> blobs = new TreeMap<>();

    /** Reads the repository around a directory. It fails for a shallow or single-branch clone, which lacks commits. */
    public GitReferences(Environment environment) throws IOException {
        GitCommand git = new GitCommand(
                Path.of(new GitCommand(environment.directory(), environment).run("rev-parse", "--show-toplevel")
                        .stripTrailing()),
                environment);
        if (!git.run("rev-parse", "--is-shallow-repository").strip().equals("false")) {
            throw new IOException(
                    "this is a shallow clone, which lacks the pointers of older commits; run git fetch --unshallow");
        }
        requireAllBranches(git);
        // Only the newest stash is a reference.
        StringBuilder tips = new StringBuilder(git.run("stash", "list", "--format=%H"));
        for (String line : git.run("worktree", "list", "--porcelain").split("\n\n", -1)) {
            if (line.startsWith("worktree ") && line.lines().noneMatch("bare"::equals)) {
                Path tree = Path.of(line.lines().findFirst().orElseThrow().substring("worktree ".length()));
                if (!Files.isDirectory(tree)) {
                    throw new IOException(
                            "cannot read the work tree " + tree + "; mount it, or run git worktree prune");
                }
                tips.append(readWorkTree(new GitCommand(tree, environment)));
            }
        }
        String commits = new String(git.run(tips.toString(), List.of("rev-list", "--all", "--stdin")), UTF_8);
        String changes = new String(
                git.run(commits, withPaths("diff-tree", "--stdin", "-r", "-m", "--root", "--raw", "-z",
                        "--no-abbrev", "--no-renames", "--no-commit-id")),
                UTF_8);
        // Each change is followed by its path.
        String[] fields = changes.split("\0", -1);
        for (int at = 0; at + 1 < fields.length; at += 2) {
            Matcher change = CHANGE.matcher(fields[at]);
            if (change.matches()) {
                addBlob(change.group(1), fields[at + 1]);
            }
        }
        readBlobs(git);
    }

    private void addBlob(String id, String path) {
        blobs.computeIfAbsent(id, _ -> new TreeSet<>()).add(path);
    }

    /** Fails if a remote is set up to fetch only some branches. A formerly shallow clone keeps that setting. */
    private static void requireAllBranches(GitCommand git) throws IOException {
        Map<String, Boolean> fetchesAll = new TreeMap<>();
        git.records("config", "--list", "-z").stream().map(REFSPEC::matcher).filter(Matcher::matches)
                .forEach(refspec -> fetchesAll.merge(refspec.group(1),
                        refspec.group(2).matches("\\+?refs/(heads/)?\\*:.+"), Boolean::logicalOr));
        for (Map.Entry<String, Boolean> remote : fetchesAll.entrySet()) {
            if (!remote.getValue()) {
                throw new IOException("this clone fetches only some branches of " + remote.getKey()
                        + ", so it lacks the pointers of the others; run git remote set-branches " + remote.getKey()
                        + " '*' and git fetch " + remote.getKey());
            }
        }
    }

    private static List<String> withPaths(String... arguments) {
        return Stream.concat(Stream.of(arguments), PATHS.stream()).toList();
    }

    /** Reads the index and the files of a work tree, and returns the commits of its unfinished merge or rebase. */
    private String readWorkTree(GitCommand git) throws IOException {
        for (String entry : git.records(withPaths("ls-files", "--stage", "-z").toArray(String[]::new))) {
            if (entry.startsWith("100")) {
                addBlob(entry.split(" ", 3)[1], entry.substring(entry.indexOf('\t') + 1));
            }
        }
        // Without an option for the ignore rules, this includes the ignored files.
        for (String name : git.records(withPaths("ls-files", "--cached", "--others", "-z").toArray(String[]::new))) {
            Path file = git.directory().resolve(name);
            if (Files.isRegularFile(file) && (Files.size(file) > FolderTarget.MAX_BYTES
                    || !add(new String(Files.readAllBytes(file), UTF_8)))) {
                unreadable.add(name);
            }
        }
        List<String> arguments = new ArrayList<>(List.of("rev-list", "--no-walk", "--ignore-missing"));
        arguments.addAll(UNFINISHED);
        for (String name : AUTOSTASHES) {
            Path file = git.directory().resolve(git.run("rev-parse", "--git-path", name).stripTrailing());
            if (Files.exists(file)) {
                arguments.add(Files.readString(file).strip());
            }
        }
        arguments.add("--");
        return git.run(arguments.toArray(String[]::new));
    }

    private void readBlobs(GitCommand git) throws IOException {
        Map<String, String> texts = git.readSmallBlobs(blobs.keySet());
        blobs.forEach((id, paths) -> {
            String text = texts.get(id);
            if (text == null || !add(text)) {
                unreadable.addAll(paths);
            }
        });
    }

    /** Adds the versions of a pointer, and returns whether it names any. */
    private boolean add(String text) {
        List<Long> named = VERSION.matcher(text).results().map(line -> Long.parseUnsignedLong(line.group(1))).toList();
        versions.addAll(named);
        try {
            Map<String, String> fields = FolderTarget.fields(text);
            datasets.computeIfAbsent(
                    new Place(FolderTarget.required(fields, "mount"),
                            fields.getOrDefault("within", FolderTarget.required(fields, "dataset"))),
                    _ -> new HashSet<>()).addAll(named);
            if (fields.containsKey("type")) {
                pointers.add(Pointer.parse(text, ""));
            }
        } catch (IllegalArgumentException | IOException _) {
            // A damaged pointer keeps its versions, but adds no dataset.
        }
        return !named.isEmpty();
    }
}
