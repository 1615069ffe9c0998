package io.nokv.base.tree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.testing.TestSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Compares the walks up with plain loops over an array of parents. */
class AncestorsTest {
    private static final int DIRECTORIES = 200;

    private int reads;

    /** Returns the parents of a forest, by directory. */
    private static long[] forest(Random random) {
        long[] parents = new long[DIRECTORIES + 1];
        int reach = 1 + random.nextInt(DIRECTORIES);
        for (int i = 1; i <= DIRECTORIES; i++) {
            parents[i] = Math.max(Ancestors.NONE, i - 1 - random.nextInt(reach));
        }
        return parents;
    }

    private static long[] path(long[] parents, long directory) {
        return LongStream.iterate(directory, at -> at != Ancestors.NONE, at -> parents[(int) at]).toArray();
    }

    private Ancestors counting(long[] parents) {
        return Ancestors.of("m", directory -> {
            reads++;
            return parents[(int) directory];
        });
    }

    @Test
    void everyWalkMatchesTheModelWhateverItsMemoEvicts() {
        TestSeed.check(AncestorsTest.class, random -> {
            for (int round = 0; round < 100; round++) {
                long[] parents = forest(random);
                Ancestors ancestors = counting(parents);
                int spacing = 2 + random.nextInt(50);
                LongPredicate isMarked = directory -> directory % spacing == 0;
                LongPredicate isBelowMark = ancestors.atOrBelow(isMarked, Memo.bounded(random.nextInt(5_000), _ -> 0));
                Memo<String> texts = Memo.bounded(random.nextInt(5_000), String::length);
                for (long directory : random.longs(100, 1, DIRECTORIES + 1).toArray()) {
                    long[] path = path(parents, directory);
                    long root = path[path.length - 1];
                    long nearest = LongStream.of(path).filter(isMarked).findFirst().orElse(root);
                    assertArrayEquals(path, ancestors.path(directory));
                    assertEquals(root, ancestors.rootOf(directory));
                    assertEquals(nearest, ancestors.nearestOrRoot(directory, isMarked));
                    assertEquals(isMarked.test(nearest), isBelowMark.test(directory));
                    String below = LongStream.of(path).takeWhile(at -> at != nearest).mapToObj(at -> "/" + at)
                            .reduce("", (lower, upper) -> upper + lower);
                    assertEquals((isMarked.test(nearest) ? "mark" : "root") + below, ancestors.inherited(directory,
                            at -> isMarked.test(at) ? "mark" : null, "root", (above, at) -> above + "/" + at, texts));
                }
            }
        });
    }

    @Test
    void aMemoOrABatchReadsEachParentOnce() {
        TestSeed.check(AncestorsTest.class, random -> {
            long[] parents = forest(random);
            List<Long> directories = random.longs(50, 1, DIRECTORIES + 1).boxed().toList();
            List<Long> above = directories.stream().flatMapToLong(directory -> LongStream.of(path(parents, directory)))
                    .distinct().sorted().boxed().toList();
            LongPredicate never = counting(parents).atOrBelow(_ -> false, Memo.ofBooleans());
            directories.forEach(directory -> assertFalse(never.test(directory)));
            assertEquals(above.size(), reads);

            List<Long> read = new ArrayList<>();
            Ancestors.byLevel(directories, level -> {
                read.addAll(level);
                return level.stream().map(at -> parents[at.intValue()]).filter(at -> at != Ancestors.NONE).toList();
            });
            assertEquals(above, read.stream().sorted().toList());
        });
    }

    @Test
    void aCycleIsFoundAfterFewReads() {
        for (int last = 1; last < 40; last++) {
            for (int first = 1; first <= last; first++) {
                long[] parents = LongStream.rangeClosed(1, last + 1).toArray();
                parents[last] = first;
                int maxReads = 3 * last;
                LongUnaryOperator limited = directory -> {
                    assertTrue(++reads <= maxReads);
                    return parents[(int) directory];
                };
                reads = 0;
                assertEquals(FailureCode.CORRUPTION,
                        assertThrows(NokvException.class, () -> Ancestors.of("m", limited).rootOf(1)).code());
                reads = 0;
                assertEquals(last, LongStream.of(Ancestors.endingAtCycles(limited).path(1)).distinct().count());
            }
        }
    }
}
