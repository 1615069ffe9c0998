package io.nokv.kv.replica;

import io.nokv.kv.layout.FenceKey;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * What regions that were merged into one still keep about themselves within its range. Raft joins the ranges; the next leader takes over the
 * fences before it serves, and the change logs while it serves. Each region notes where it ends ({@link FenceKey#REGION_END}), so an end
 * within the range is where such rows lie, after any crash.
 *
 * @param sources by key
 * @param end where the last of them, or else the target, says that it ends
 */
public record MergedRegions(RegionLayout target, List<RegionLayout> sources, byte[] end) {
    /** @param stored the engine of a node */
    public static MergedRegions of(Engine stored, RegionLayout target) {
        List<RegionLayout> sources = new ArrayList<>();
        byte[] end = target.fence(stored, FenceKey.REGION_END);
        while (end != null && target.range().contains(end)) {
            sources.add(new RegionLayout(new KeyRange(end, target.range().to())));
            end = sources.getLast().fence(stored, FenceKey.REGION_END);
        }
        return new MergedRegions(target, sources, end);
    }

    /** Those of the whole range. */
    RegionFences fences(Engine stored) {
        // In this order: what the sources have lost meanwhile, the target has.
        List<RegionFences> theirs = sources.stream().map(source -> RegionFences.of(stored, source)).toList();
        RegionFences all = RegionFences.of(stored, target);
        for (int i = 0; i < theirs.size(); i++) {
            all = all.join(sources.get(i).range().from(), theirs.get(i));
        }
        return all;
    }

    /** Before the store opens. Waits. */
    public void takeFences(ReplicatedEngine writes) {
        Engine stored = writes.engine;
        WriteBatch batch = new WriteBatch();
        for (RegionLayout source : sources) {
            RegionFences theirs = RegionFences.of(stored, source);
            if (theirs.isEmpty()) {
                continue;
            }
            theirs.forEach((fence, _) -> source.setFence(batch, fence, null));
        }
        if (!batch.isEmpty()) {
            fences(stored).forEach((fence, value) -> target.setFence(batch, fence, value));
            writes.write(batch, Durability.FSYNC);
        }
    }

    /** After {@link #takeFences}; leaves nothing of the sources. Waits. */
    public void takeChanges(ReplicatedEngine writes, BooleanSupplier goesOn) {
        if (sources.isEmpty() && Arrays.equals(end, target.range().to())) {
            return;
        }
        WriteBatch batch = new WriteBatch();
        for (RegionLayout source : sources) {
            ChangeLogCopy.copy(writes, source, target, goesOn);
            batch.deleteRange(Family.DEFAULT, source.own().from(), source.own().to());
        }
        target.setFence(batch, FenceKey.REGION_END, target.range().to());
        writes.write(batch, Durability.FSYNC);
    }
}
