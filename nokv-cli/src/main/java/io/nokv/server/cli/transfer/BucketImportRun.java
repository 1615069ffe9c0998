package io.nokv.server.cli.transfer;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.load.bucket.BucketImport;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Terminal;
import java.util.Locale;

/** One run of {@code nokv import s3://...}, with its progress and its summary. */
record BucketImportRun(Terminal terminal, WriteArguments write, S3Arguments s3) {
    /** Returns the exit code. */
    int run(S3Address source, Namespace namespace, String mount, String path) {
        LoadCounters counters = new LoadCounters();
        LoadOptions options = write.options(true);
        LoadSummary summary = new LoadSummary(terminal, counters, options);
        try (S3Arguments _ = s3; RejectedRows rejects = new RejectedRows(terminal, write.rejects)) {
            rejects.beginWriting();
            long rejected;
            try (StatusLine _ = new StatusLine(terminal, () -> String.format(Locale.ROOT,
                    "importing: %,d objects listed, %,d entries processed", counters.read.sum(),
                    counters.merged.sum()))) {
                rejected = new BucketImport(s3.connection(terminal), source, namespace, options, counters,
                        write.scratch(),
                        rejects,
                        notice -> StatusLine.print(terminal, notice)).run(mount, NamespacePath.bytes(path));
            }
            summary.print(path, rejected, write.json);
            return rejects.finish(rejected);
        }
    }
}
