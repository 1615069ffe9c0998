package io.nokv.fsmeta.grpc;

import static io.nokv.fsmeta.grpc.RpcScenarios.call;
import static io.nokv.fsmeta.grpc.RpcScenarios.scenario;
import static io.nokv.fsmeta.grpc.Samples.MOUNT;
import static io.nokv.fsmeta.grpc.Samples.ROOT;
import static io.nokv.fsmeta.grpc.Samples.file;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.SourceScans;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.grpc.RpcScenarios.Scenario;
import io.nokv.fsmeta.grpc.wire.Rpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Sample requests and results of the RPCs of sources and their scans, as a part of {@link RpcScenarios}. */
final class SourceScenarios {
    private SourceScenarios() {}

    static List<Scenario> all() {
        List<Scenario> all = new ArrayList<>();
        Source source = new Source(ROOT, "s3://b/", "sqs", "f", true, 1, 2, "p", new Source.Requests(5, 4, 3),
                new Source.Lease(6, 7, "memo"))
                .withScans(new SourceScans(2, 1, List.of(new SourceScans.Subtree(5, "a/é", true, false)),
                        new SourceScans.Progress(1, 2, 3, "é")));
        for (SourceChange change : List.of(new SourceChange.Claim("s3://b/", "sqs", "f", 3_000),
                new SourceChange.Report(6, -1, 2, 3, "p", "memo", true, SourceHealth.UNKNOWN, source.scans().progress(),
                        List.of(5L)),
                new SourceChange.Request(true),
                new SourceChange.Drop())) {
            all.add(scenario(Rpc.CHANGE_SOURCE, call("sources.change", MOUNT, ROOT, change), source,
                    c -> c.sources().change(MOUNT, ROOT, change)));
        }
        all.add(scenario(Rpc.LIST_SOURCES, call("sources.list", MOUNT, 9L), List.of(source),
                c -> c.sources().list(MOUNT, 9)));
        List<Sources.Identity> identities = List.of(new Sources.Identity(-7, 8));
        Entry mapped = new Entry(ROOT, FileName.of("f"),
                new Attributes(9, FileType.FILE, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, null));
        all.add(scenario(Rpc.FIND_IDENTITIES, call("sources.find", MOUNT, ROOT, identities),
                List.of(List.of(new Sources.Match("é/f", mapped, true))),
                c -> c.sources().find(MOUNT, ROOT, identities)));
        Import.Coverage coverage = new Import.Coverage(1, 2, -1, 3, List.of("a/é"), 5, 4,
                SourceHealth.AccessTimes.NOT_MAINTAINED);
        all.add(scenario(Rpc.LIST_IMPORTS, call("sources.imports", MOUNT, 9L),
                List.of(new Import(3, ROOT, "s3://b/", Import.Kind.LOAD, 7, coverage)),
                c -> c.sources().imports(MOUNT, 9)));
        KeptAttributes.Id kept = new KeptAttributes.Id(-7, 8, 9);
        List<XattrName> labels = List.of(XattrName.of("user.a"));
        ScanExclusions exclusions = new ScanExclusions(List.of(new ScanExclusions.Rule("é", "/é/*.tmp")), true);
        for (ScanStep step : List.of(
                new ScanStep.Begin("file:///a/", Import.Kind.FOLLOWER, identities.getFirst(), true, false, true,
                        exclusions),
                new ScanStep.Finish(3, coverage), new ScanStep.Release(List.of(kept), List.of()),
                new ScanStep.Keep(List.of(new ScanStep.Departure("é", 9, KeptAttributes.Fate.SEPARATED, labels, 1, 2)),
                        labels, true),
                new ScanStep.SuspendGrants(ROOT), new ScanStep.SettleGrants())) {
            all.add(scenario(Rpc.RECORD_SCAN, call("sources.scan", MOUNT, ROOT, step),
                    new ScanStatus(new ScanStatus.Owners(1, 4, Set.of(2L), Set.of(3L),
                            new ScanStatus.Enclosing(6, "é", exclusions)),
                            List.of(new ScanStatus.Awaited(identities.getFirst(), 5)),
                            List.of(kept), List.of("/a"), List.of("/b")),
                    c -> c.sources().scan(MOUNT, ROOT, step)));
        }
        KeptAttributes.Query matching = new KeptAttributes.Query(ROOT, KeptAttributes.Selection.MATCHES, List.of(-7L),
                "é", 9);
        all.add(scenario(Rpc.LIST_KEPT_ATTRIBUTES, call("sources.kept", MOUNT, matching),
                new KeptAttributes.Page(List.of(
                        new KeptAttributes(kept, KeptAttributes.Fate.REMOVED, "/f", "é", mapped.attributes(), 1, 2, 3,
                                List.of(new Xattr(labels.getFirst(), new byte[]{1})), List.of(ROOT))),
                        "é"),
                c -> c.sources().kept(MOUNT, matching)));
        return all;
    }
}
