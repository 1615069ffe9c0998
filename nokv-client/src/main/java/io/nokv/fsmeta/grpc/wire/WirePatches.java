package io.nokv.fsmeta.grpc.wire;

import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Reason;
import io.nokv.proto.fsmeta.v1.MountHistoryMark;
import io.nokv.proto.fsmeta.v1.PatchAttempt;
import io.nokv.proto.fsmeta.v1.PatchStep;
import io.nokv.proto.fsmeta.v1.VersionLineage;
import java.util.List;
import java.util.Optional;

/** The conversions between patches and their messages. */
public final class WirePatches {
    private WirePatches() {}

    public static PatchAttempt patch(String mount, Patch patch) {
        PatchAttempt.Builder message = PatchAttempt.newBuilder().setMount(mount).setDirectory(patch.directory())
                .setId(patch.id()).setAttempt(patch.attempt()).setBaseVersion(patch.baseVersion()).setJob(patch.isJob())
                .setLabel(patch.label().name()).setMessage(patch.label().message()).setAuthor(patch.label().author());
        Lineage lineage = patch.lineage();
        if (lineage != null) {
            message.setLineage(VersionLineage.newBuilder().addAllParents(lineage.parents())
                    .setParentDirectory(lineage.parentDirectory()).setForce(lineage.force())
                    .setBranch(lineage.isBranch()));
        }
        return message.build();
    }

    public static Patch patch(PatchAttempt patch) {
        VersionLineage lineage = patch.getLineage();
        return new Patch(patch.getDirectory(), patch.getId(), patch.getAttempt(), patch.getBaseVersion(),
                new CommitLabel(patch.getLabel(), patch.getMessage(), patch.getAuthor()),
                patch.hasLineage()
                        ? new Lineage(lineage.getParentsList(), lineage.getParentDirectory(), lineage.getForce(),
                                lineage.getBranch())
                        : null,
                patch.getJob());
    }

    public static List<PatchStep> steps(List<PatchEdit> edits) {
        return edits.stream().map(edit -> {
            PatchStep.Builder step = PatchStep.newBuilder().setKindValue(edit.kind().number()).setPath(edit.path())
                    .setTarget(edit.target()).setMode(edit.mode()).setMtimeNs(edit.mtimeNs()).setGid(edit.gid())
                    .setValue(WireValues.wrap(edit.value()))
                    .setContent(WireContents.content(new ContentPage(edit.content(), 0, 0)));
            Optional.ofNullable(edit.uid()).ifPresent(step::setUid);
            return step.build();
        }).toList();
    }

    /** Returns the edits of a message, or fails with INVALID_ARGUMENT. */
    public static List<PatchEdit> edits(List<PatchStep> steps) {
        return steps.stream().map(step -> {
            if (step.getKindValue() < 1 || step.getKindValue() > PatchEdit.Kind.BY_NUMBER.size()) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT,
                        "an edit of the patch has the unknown kind " + step.getKindValue());
            }
            return new PatchEdit(PatchEdit.Kind.BY_NUMBER.get(step.getKindValue() - 1), step.getPath(),
                    step.getTarget(), step.getMode(), step.hasUid() ? step.getUid() : null, step.getMtimeNs(),
                    step.hasContent()
                            ? WireContents.content(step.getContent(), Reason.INVALID_ARGUMENT)
                            : Content.none(0),
                    step.getGid(), step.getValue().toByteArray());
        }).toList();
    }

    public static MountHistoryMark mark(String mount, HistoryMark mark) {
        return MountHistoryMark.newBuilder().setMount(mount).setWriter(mark.writer()).setVersion(mark.version())
                .build();
    }

    public static HistoryMark mark(MountHistoryMark mark) {
        return new HistoryMark(mark.getWriter(), mark.getVersion());
    }
}
