package io.nokv.server.versioning;

import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.merge.Digest;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of a push. Each compares the tree with a base, uploads the differences as a patch, and publishes that
 * with a label. A new attempt uploads nothing twice. Used once.
 */
abstract class PushLoop {
    /** The pushes of several users can interrupt each other. */
    private static final int MAX_ATTEMPTS = 10;

    /** The result of comparing the tree with the dataset. */
    sealed interface Comparison {}

    /** A push that ends without a commit, because of conflicts or because it is a repetition. */
    record Done(Report report) implements Comparison {}

    /**
     * A push that can be published.
     *
     * @param differences the changes to report
     * @param lineage null if the base of the plan is the live directory
     * @param isBaseLive whether the live directory has the base, so that the plan shows the growth of quotas
     */
    record Planned(PushPlan plan, KnownContents known, SortedMap<String, Report.Kind> differences, CommitLabel label,
            @Nullable Lineage lineage, boolean isBaseLive) implements Comparison {}

    final Dataset dataset;
    final Push.Options options;
    final Transfers transfers;
    /** The results of reading stored bytes. Reading can outlast the listed version, so the next attempt must not repeat it. */
    final Map<Digest, Boolean> verified = new ConcurrentHashMap<>();
    /** Whether to reuse the staged files. A verifying push trusts only its own. */
    private boolean resumes;

    PushLoop(Dataset dataset, Push.Options options, Transfers transfers) {
        this.dataset = dataset;
        this.options = options;
        this.transfers = transfers;
        this.resumes = !options.verify();
    }

    /** Returns the id of the patch. A later push of the same folder has the same id, and so finds the uploads. */
    abstract long patchId();

    /**
     * Compares the tree with the dataset.
     *
     * @param directory the live directory at {@code version}, or 0
     * @param staged the files that an earlier attempt has uploaded
     */
    abstract Comparison compare(long directory, long version, Map<Digest, Content> staged) throws IOException;

    /** Runs before an attempt uploads so many bytes. */
    abstract void beforeUpload(StoredTree base, long bytes) throws IOException;

    void beforeCommit(Patch patch) throws IOException {}

    /** Runs after the commit. The listing of the base has become that of the new version. */
    abstract void afterCommit(StoredTree listing, Patch patch, long version) throws IOException;

    /** Returns whether the dataset has changed during the upload, the upload has outlasted the listed version, or a staged blob has expired. */
    boolean needsNewAttempt(NamespaceException e) {
        return Set.of(Reason.CONDITION_FAILED, Reason.VERSION_TOO_OLD, Reason.BLOB_NOT_FOUND).contains(e.reason());
    }

    /** Returns the label of the push. A dry run may have none, and never uses this one. */
    final CommitLabel label() {
        return Objects.requireNonNullElse(options.label(), new CommitLabel("", "", ""));
    }

    final Report runAttempts() throws IOException {
        for (int attempt = 1;; attempt++) {
            try {
                return attempt();
            } catch (NamespaceException e) {
                resumes &= e.reason() != Reason.BLOB_NOT_FOUND;
                if (!needsNewAttempt(e) || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private Report attempt() throws IOException {
        long version = dataset.namespace().readVersion();
        long directory = dataset.whole().find(version);
        Map<Digest, Content> staged = resumes
                ? KnownContents.readStaged(dataset, directory, patchId(), _ -> true)
                : new HashMap<>();
        return switch (compare(directory, version, staged)) {
            case Done done -> done.report;
            case Planned planned -> publish(planned, directory);
        };
    }

    private Report publish(Planned planned, long directory) throws IOException {
        Publication publication = new Publication(dataset, planned, transfers, options.dryRun());
        if (options.dryRun()) {
            return publication.report();
        }
        beforeUpload(planned.plan.stored, publication.report().bytes());
        Patch patch = publication.stage(directory, patchId());
        resumes = true;
        beforeCommit(patch);
        long committed = publication.publish(patch);
        afterCommit(planned.plan.stored, patch, committed);
        return publication.report().withVersion(committed);
    }
}
