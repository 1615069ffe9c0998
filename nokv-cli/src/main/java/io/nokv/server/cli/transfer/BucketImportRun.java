package io.nokv.server.cli.transfer;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.load.bucket.BucketImport;
import io.nokv.load.bucket.ObjectEntries;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Terminal;
import java.util.Locale;

/** One run of {@code nokv import s3://...}, with its progress and its summary. */
record BucketImportRun(Terminal terminal, WriteArguments write, LoadOptions options) {
    /** Returns the exit code. */
    int run(ObjectEntries objects, ScanOrigin origin, Namespace namespace, String mount, String path) {
        LoadCounters counters = new LoadCounters();
        LoadSummary summary = new LoadSummary(terminal, counters, options);
        try (RejectedRows rejects = new RejectedRows(terminal, write.rejects)) {
            rejects.beginWriting();
            long rejected;
            try (StatusLine _ = new StatusLine(terminal, () -> String.format(Locale.ROOT,
                    "importing: %,d objects listed, %,d entries processed", counters.read.sum(),
                    counters.merged.sum()))) {
                rejected = new BucketImport(objects, namespace, options, counters, write.scratch(), rejects)
                        .withOrigin(origin)
                        .run(mount, NamespacePath.bytes(path));
            }
            summary.print(path, rejected, write.json);
            return rejects.finish(rejected);
        }
    }
}
