package io.nokv.fsmeta.access;

import io.nokv.base.tree.Ancestors;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.SourceHealth.Problem;
import io.nokv.fsmeta.api.SourcePaths;
import io.nokv.fsmeta.api.SourceScans;
import io.nokv.fsmeta.api.Sources;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The sources as one user has them. A user who sees a directory sees its source and may wait for it. A grant below a followed directory shows as a
 * source of its own, without anything about the rest of the tree. Following takes the right to write the whole tree.
 */
record GuardedSources(LocalNamespace all, Rights rights) implements Sources, SourcePaths.Restricted {
    static final String HIDDEN = Import.HIDDEN;
    /** A message may name any file or quota of the source, and the source's own path. */
    private static final String HIDDEN_PROBLEM = "the follower reports a problem";

    @Override
    public List<Source> list(String mount, long version) {
        Set<Long> directories = rights.requireRead(mount);
        if (directories == null) {
            return all.sources().list(mount, version);
        }
        try (NamespaceView view = all.view(version)) {
            SubtreeView part = new SubtreeView(view, mount, directories, rights);
            Map<Long, Source> sources = new TreeMap<>();
            all.sources().list(mount, view.version()).forEach(source -> sources.put(source.directory(), source));
            Map<Long, Source> shown = new TreeMap<>();
            sources.values().stream().filter(source -> part.has(source.directory()))
                    .forEach(source -> shown.put(source.directory(), shown(source)));
            for (long granted : sources.size() == shown.size() ? Set.<Long>of() : directories) {
                Source above = sources.get(ancestors(view, mount).nearestOrRoot(granted, sources::containsKey));
                if (above != null && !part.has(above.directory())) {
                    shown.put(granted, below(above, granted, view, mount));
                }
            }
            return List.copyOf(shown.values());
        }
    }

    @Override
    public Source change(String mount, long directory, SourceChange change) {
        Set<Long> directories = rights.requireRead(mount);
        try (NamespaceView view = CallGuard.latest(all)) {
            requireVisible(view, mount, directories, directory);
            if (!(change instanceof SourceChange.Request)) {
                rights.requireWholeTrees("following a source");
                if (rights.changeable(mount) != null) {
                    new StepRights(rights).requireWrite(view, mount, directory);
                }
            }
        }
        Source source = all.sources().change(mount, directory, change);
        if (directories == null || source.directory() == directory) {
            return shown(source);
        }
        try (NamespaceView view = CallGuard.latest(all)) {
            if (new SubtreeView(view, mount, directories, rights).has(source.directory())) {
                return shown(source);
            }
            long granted = ancestors(view, mount).nearestOrRoot(directory, directories::contains);
            return below(source, directories.contains(granted) ? granted : directory, view, mount);
        }
    }

    @Override
    public List<List<Sources.Match>> find(String mount, long directory, List<Sources.Identity> identities) {
        Set<Long> directories = rights.requireRead(mount);
        try (NamespaceView view = CallGuard.latest(all)) {
            requireVisible(view, mount, directories, directory);
        }
        rights.requireWholeTrees("searching the identities of a source");
        List<List<Sources.Match>> found = all.sources().find(mount, directory, identities);
        return new CallGuard(all, rights).read(mount, 0, () -> found, part -> part.privacy == null
                ? found
                : found.stream()
                        .map(matches -> matches.stream().filter(match -> part.lists(match.entry().parent())).toList())
                        .toList());
    }

    @Override
    public List<Import> imports(String mount, long version) {
        return new GuardedScans(all, rights, mount).imports(version);
    }

    @Override
    public List<SourcePaths.Prefix> grantedPrefixes(String mount, long version) {
        return GrantedPrefixes.list(all, rights, mount, version);
    }

    @Override
    public ScanStatus scan(String mount, long directory, ScanStep step) {
        Set<Long> directories = rights.requireRead(mount);
        try (NamespaceView view = CallGuard.latest(all)) {
            requireVisible(view, mount, directories, directory);
        }
        return new GuardedScans(all, rights, mount).scan(directory, step);
    }

    @Override
    public KeptAttributes.Page kept(String mount, KeptAttributes.Query query) {
        return new GuardedScans(all, rights, mount).kept(query);
    }

    private void requireVisible(NamespaceView view, String mount, @Nullable Set<Long> directories, long directory) {
        if (directories != null && !new SubtreeView(view, mount, directories, rights).has(directory)) {
            throw new NamespaceException(Reason.NOT_FOUND,
                    "directory " + directory + " does not exist in mount " + mount);
        }
    }

    static Ancestors ancestors(NamespaceView view, String mount) {
        return Ancestors.of(mount,
                directory -> view.parentsOf(mount, directory).stream().findFirst().orElse(Ancestors.NONE));
    }

    /** A problem may name a file that the permissions hide from the user. */
    private Source shown(Source source) {
        return rights.identity() == null || source.problem().isEmpty()
                ? source
                : with(source, source.directory(), source.address(), source.follower(),
                        source.health().with(hide(source.problems(), ""), source.health().answers()));
    }

    /** Returns the part of a source that concerns a directory below the followed one. */
    private Source below(Source source, long directory, NamespaceView view, String mount) {
        String path = SourceHealth.relativePath(view.pathOf(mount, source.directory()), view.pathOf(mount, directory));
        List<Problem> problems = source.problems().stream().filter(problem -> problem.concerns(path)).toList();
        SourceScans scans = source.scans();
        return with(source.withScans(scans == null ? null : scans.with(scans.subtrees(), SourceScans.Progress.NONE)),
                directory, HIDDEN, HIDDEN, new SourceHealth(0, -1, -1, source.health().accessTimes(),
                        hide(problems, path), source.health().answers()));
    }

    /** Returns problems without their messages, and with their paths relative to {@code top}. */
    private List<Problem> hide(List<Problem> problems, String top) {
        Map<String, Problem> byPath = new LinkedHashMap<>();
        for (Problem problem : problems) {
            String path = rights.identity() == null && problem.path().startsWith(top + "/")
                    ? problem.path().substring(top.length() + 1)
                    : "";
            byPath.merge(path, new Problem(path, HIDDEN_PROBLEM, problem.sinceMillis(), problem.failsWaits()),
                    (first, next) -> first.failsWaits() ? first : next);
        }
        return List.copyOf(byPath.values());
    }

    private static Source with(Source source, long directory, String address, String follower, SourceHealth health) {
        return new Source(directory, address, source.events(), follower, source.isActive(), source.caughtUpAtMillis(),
                source.comparedAtMillis(), health.problems().isEmpty() ? "" : HIDDEN_PROBLEM, source.requests(),
                source.lease(), health, source.scans());
    }
}
