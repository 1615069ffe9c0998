package io.nokv.sql.plan.rel;

import io.nokv.sql.exec.subquery.SharedRows;
import io.nokv.sql.mount.SameRows;
import java.util.List;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.SingleRel;

/**
 * One use of a WITH query that runs once. Every use has a copy of the query as its input, and no rule moves anything past the node. The use that is
 * read first runs its copy for all of them.
 */
public final class WithQuery extends SingleRel implements SameRows {
    /** The state that the uses of one WITH query share. */
    public static final class Item {
        private final String name;
        private final int number;
        private final boolean isCorrelated;
        private final boolean isVolatile;
        private final boolean isMaterialized;
        private final SharedRows rows = new SharedRows();
        private boolean isReread;
        private boolean isIndependent;

        /**
         * @param number unique within the statement
         * @param isCorrelated whether the query reads a row from outside its WITH clause
         * @param isMaterialized whether the statement says MATERIALIZED
         */
        public Item(String name, int number, boolean isCorrelated, boolean isVolatile, boolean isMaterialized) {
            this.isMaterialized = isMaterialized;
            this.name = name;
            this.number = number;
            this.isCorrelated = isCorrelated;
            this.isVolatile = isVolatile;
        }

        public String name() {
            return name;
        }

        int number() {
            return number;
        }

        public boolean isCorrelated() {
            return isCorrelated;
        }

        public boolean isVolatile() {
            return isVolatile;
        }

        public boolean isMaterialized() {
            return isMaterialized;
        }

        public SharedRows rows() {
            return rows;
        }

        public boolean isIndependent() {
            return isIndependent;
        }

        /** Notes that no reader decides which calls the query makes, so that it counts as a table. */
        public void markIndependent() {
            isIndependent = true;
        }

        public boolean isReread() {
            return isReread;
        }

        /** Notes that the rows can be read more than once, and so must be stored. */
        public void markReread() {
            isReread = true;
        }
    }

    private final Item item;

    public WithQuery(RelNode input, Item item) {
        super(input.getCluster(), input.getCluster().traitSet(), input);
        this.item = item;
    }

    public Item item() {
        return item;
    }

    @Override
    public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
        return new WithQuery(sole(inputs), item);
    }

    @Override
    public RelWriter explainTerms(RelWriter writer) {
        return super.explainTerms(writer).item("item", item.number);
    }
}
