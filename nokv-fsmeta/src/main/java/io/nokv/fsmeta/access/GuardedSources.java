package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.Sources;
import java.util.List;
import java.util.Set;

/** The sources as one user has them. Whoever sees a directory sees its source and may wait for it. Following takes the right to write the whole tree. */
record GuardedSources(LocalNamespace all, Rights rights) implements Sources {
    @Override
    public List<Source> list(String mount, long version) {
        Set<Long> directories = rights.requireRead(mount);
        if (directories == null) {
            return all.sources().list(mount, version);
        }
        try (NamespaceView view = all.view(version)) {
            SubtreeView part = new SubtreeView(view, mount, directories, rights);
            return all.sources().list(mount, view.version()).stream().filter(source -> part.has(source.directory()))
                    .map(this::shown).toList();
        }
    }

    @Override
    public Source change(String mount, long directory, SourceChange change) {
        Set<Long> directories = rights.requireRead(mount);
        try (NamespaceView view = CallGuard.latest(all)) {
            if (directories != null && !new SubtreeView(view, mount, directories, rights).has(directory)) {
                throw new NamespaceException(Reason.NOT_FOUND,
                        "directory " + directory + " does not exist in mount " + mount);
            }
            if (!(change instanceof SourceChange.Request)) {
                rights.requireWholeTrees("following a source");
                if (rights.changeable(mount) != null) {
                    new StepRights(rights).requireWrite(view, mount, directory);
                }
            }
        }
        return shown(all.sources().change(mount, directory, change));
    }

    /** A problem may name a file that the permissions hide from the user. */
    private Source shown(Source source) {
        return rights.identity() == null || source.problem().isEmpty()
                ? source
                : source.withProblem("the follower reports a problem");
    }
}
