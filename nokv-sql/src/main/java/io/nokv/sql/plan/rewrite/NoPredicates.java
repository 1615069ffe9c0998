package io.nokv.sql.plan.rewrite;

import org.apache.calcite.plan.RelOptPredicateList;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.metadata.BuiltInMetadata;
import org.apache.calcite.rel.metadata.MetadataDef;
import org.apache.calcite.rel.metadata.MetadataHandler;
import org.apache.calcite.rel.metadata.ReflectiveRelMetadataProvider;
import org.apache.calcite.rel.metadata.RelMetadataProvider;
import org.apache.calcite.rel.metadata.RelMetadataQuery;

/**
 * Says that nothing is known of the rows of a node. Calcite's own deduction from conditions further down fails on
 * comparisons with NULL and on UNION of constants of several types, and finds only what a statement says twice.
 */
public final class NoPredicates implements MetadataHandler<BuiltInMetadata.Predicates> {
    static final RelMetadataProvider SOURCE = ReflectiveRelMetadataProvider.reflectiveSource(new NoPredicates(),
            BuiltInMetadata.Predicates.Handler.class);

    private NoPredicates() {}

    @Override
    public MetadataDef<BuiltInMetadata.Predicates> getDef() {
        return BuiltInMetadata.Predicates.DEF;
    }

    /** Called by reflection. */
    public RelOptPredicateList getPredicates(RelNode node, RelMetadataQuery metadata) {
        return RelOptPredicateList.EMPTY;
    }
}
