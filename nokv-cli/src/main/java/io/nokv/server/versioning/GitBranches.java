package io.nokv.server.versioning;

import io.nokv.base.error.WarningCode;
import io.nokv.server.project.Environment;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The rule for which branch of a repository the paths of its datasets show. The Python package has the same rule. */
public record GitBranches(GitCommand git) {
    private static final String HEADS = "refs/heads/";
    private static final String REMOTES = "refs/remotes/";

    /** Returns whether a push of a tracked path advances its dataset: from the default branch, or from outside Git. */
    public static boolean advances(TrackedPath path, Environment environment, Transfers.Listener listener) {
        try {
            GitCommand git = new GitCommand(path.directory(), environment);
            // A repository that ignores the pointer only happens to be around the project.
            if (!git.isInRepository() || !git.ignored(List.of(path.pointerFile())).isEmpty()) {
                return true;
            }
            String head = git.query("symbolic-ref", "--quiet", "HEAD");
            return !head.isEmpty() && head.equals(new GitBranches(git).defaultRef());
        } catch (IOException e) {
            listener.warn(WarningCode.GIT_SETUP,
                    "cannot determine the Git branch, so the dataset's path stays as it is;"
                            + " pass --advance to change it: " + e.getMessage());
            return false;
        }
    }

    /** Returns the full name of the default branch, which need not exist here, or the empty text if there is none. */
    public String defaultRef() throws IOException {
        Set<String> branches = new HashSet<>();
        NavigableMap<String, String> remoteHeads = new TreeMap<>();
        boolean hasRemote = false;
        for (String line : git.run("for-each-ref", "--format=%(refname) %(symref)", HEADS, REMOTES).lines().toList()) {
            String[] names = line.split(" ", -1);
            hasRemote |= names[0].startsWith(REMOTES);
            if (names[0].startsWith(REMOTES) && !names[1].isEmpty()) {
                remoteHeads.put(names[0], branchOf(names[1]));
            } else {
                branches.add(branchOf(names[0]));
            }
        }
        if (!remoteHeads.isEmpty()) {
            return HEADS + remoteHeads.getOrDefault(REMOTES + "origin/HEAD", remoteHeads.firstEntry().getValue());
        }
        for (String name : List.of(git.query("config", "init.defaultBranch"), "main", "master")) {
            if (branches.contains(name)) {
                return HEADS + name;
            }
        }
        String head = git.query("symbolic-ref", "--quiet", "HEAD");
        return !hasRemote && branches.stream().allMatch(name -> head.equals(HEADS + name)) ? head : "";
    }

    private static String branchOf(String ref) {
        return ref.replaceFirst("^refs/(heads|remotes/[^/]+)/", "");
    }
}
