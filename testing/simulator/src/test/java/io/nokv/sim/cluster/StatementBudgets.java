package io.nokv.sim.cluster;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineStats;
import io.nokv.sim.cluster.BudgetTable.Column;
import io.nokv.sim.cluster.BudgetTable.Tolerance;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.engine.NokvSqlEngine;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * The cost budgets of SQL statements that change many files, per file. SQL needs real threads, so the counts include some background work. It is
 * far less than one read or row per file, and disappears in the rounding. Allocation cannot be attributed, and has no budget.
 */
abstract class StatementBudgets {
    private static final BudgetTable BUDGETS = new BudgetTable("statements.txt", new Column("reads", Tolerance.EXACT),
            new Column("rows", Tolerance.EXACT), new Column("log bytes", Tolerance.LOG_BYTES));
    private static final int FILES = 2_000;
    private static final String ALL_FILES = "SELECT inode FROM READDIRPLUS('/d')";

    private final Map<String, List<Long>> costs = new LinkedHashMap<>();

    @Test
    void bulkStatementsKeepTheirBudgets() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace();
                NokvSqlEngine sql = NokvSqlEngine.open(fs.namespace(), fs.ports);
                SqlSession session = sql.open(new SqlEngine.SessionOptions(MOUNT, "tester"))) {
            long directory = fs.mkdir(ROOT, "d");
            fs.namespace().transact(
                    IntStream.range(0, FILES).mapToObj(i -> SpreadMount.newFile(directory, "f" + (FILES + i))).toList(),
                    null);
            Engine engine = ((KvTxnRunner) fs.runner).kv().engine();
            measure("INSERT INTO xattrs", engine, session,
                    "INSERT INTO xattrs (inode, name, text) SELECT inode, 'user.tag', 'red' FROM READDIRPLUS('/d')");
            measure("UPDATE xattrs", engine, session, "UPDATE xattrs SET text = 'blue' WHERE name = 'user.tag'");
            measure("UPDATE of the mode", engine, session,
                    "UPDATE entries SET mode = 384 WHERE parent = " + directory);
            measure("DELETE FROM xattrs", engine, session, "DELETE FROM xattrs WHERE inode IN (" + ALL_FILES + ")");
            measure("DELETE FROM entries", engine, session, "DELETE FROM entries WHERE parent = " + directory);
        }
        BUDGETS.check(costs);
    }

    private void measure(String name, Engine engine, SqlSession session, String statement) {
        EngineStats before = engine.stats();
        try (SqlResult result = session.execute(session.prepare(statement), List.of(), costs.size() + 1, 0, 0)) {
            assertEquals(FILES, result.updateCount(), statement);
        }
        EngineStats after = engine.stats();
        costs.put(name, LongStream
                .of(ServerBudgets.reads(after) - ServerBudgets.reads(before),
                        after.memtables().activeEntries() - before.memtables().activeEntries(),
                        after.log().bytes() - before.log().bytes())
                .mapToObj(total -> Math.round((double) total / FILES)).toList());
    }
}
