package io.nokv.sql.plan.rewrite;

import java.util.List;
import org.apache.calcite.plan.RelOptRule;
import org.apache.calcite.plan.hep.HepProgram;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.rules.CoreRules;
import org.apache.calcite.rel.rules.FilterAggregateTransposeRule;
import org.apache.calcite.rel.rules.PruneEmptyRules;
import org.apache.calcite.rel.rules.ReduceExpressionsRule.FilterReduceExpressionsRule.FilterReduceExpressionsRuleConfig;
import org.apache.calcite.rel.rules.ReduceExpressionsRule.JoinReduceExpressionsRule.JoinReduceExpressionsRuleConfig;
import org.apache.calcite.rel.rules.ReduceExpressionsRule.ProjectReduceExpressionsRule.ProjectReduceExpressionsRuleConfig;

/** The heuristic rules, in phases; a statement goes only through the phases that its shape asks for. */
final class LogicalRules {
    private LogicalRules() {}

    private static final RelOptRule FILTER_REDUCE_EXPRESSIONS = FilterReduceExpressionsRuleConfig.DEFAULT
            .withOperandSupplier(filter -> filter.operand(LogicalFilter.class)
                    .predicate(each -> LongConditions.isShort(each.getCondition())).anyInputs())
            .as(FilterReduceExpressionsRuleConfig.class).toRule();

    private static final RelOptRule PROJECT_REDUCE_EXPRESSIONS = ProjectReduceExpressionsRuleConfig.DEFAULT
            .withOperandSupplier(project -> project.operand(LogicalProject.class)
                    .predicate(each -> LongConditions.areShort(each.getProjects())).anyInputs())
            .as(ProjectReduceExpressionsRuleConfig.class).toRule();

    private static final RelOptRule JOIN_REDUCE_EXPRESSIONS = JoinReduceExpressionsRuleConfig.DEFAULT
            .withOperandSupplier(join -> join.operand(Join.class)
                    .predicate(each -> LongConditions.isShort(each.getCondition())).anyInputs())
            .as(JoinReduceExpressionsRuleConfig.class).toRule();

    /** Not below grouping sets: a condition that names none of their columns would leave the grand total of nothing. */
    private static final RelOptRule FILTER_AGGREGATE_TRANSPOSE = FilterAggregateTransposeRule.Config.DEFAULT
            .withOperandSupplier(filter -> filter.operand(LogicalFilter.class)
                    .oneInput(input -> input.operand(LogicalAggregate.class)
                            .predicate(aggregate -> aggregate.getGroupType() == Aggregate.Group.SIMPLE).anyInputs()))
            .as(FilterAggregateTransposeRule.Config.class).toRule();

    /** One table: constants folded, filters and projections merged, nothing read when nothing can match. */
    static final HepProgram SIMPLE = HepProgram.builder()
            .addRuleCollection(List.of(FILTER_REDUCE_EXPRESSIONS, PROJECT_REDUCE_EXPRESSIONS,
                    CoreRules.FILTER_PROJECT_TRANSPOSE, CoreRules.FILTER_SORT_TRANSPOSE, CoreRules.FILTER_MERGE,
                    CoreRules.PROJECT_MERGE,
                    FILTER_AGGREGATE_TRANSPOSE, PruneEmptyRules.FILTER_INSTANCE,
                    PruneEmptyRules.PROJECT_INSTANCE, PruneEmptyRules.SORT_INSTANCE,
                    PruneEmptyRules.SORT_FETCH_ZERO_INSTANCE))
            .build();

    /** Several tables: besides, conditions move to where they cut most. */
    static final HepProgram FULL = HepProgram.builder()
            .addRuleCollection(List.of(FILTER_REDUCE_EXPRESSIONS, PROJECT_REDUCE_EXPRESSIONS,
                    JOIN_REDUCE_EXPRESSIONS, new NullSafeEqualities.FilterIntoJoin(), CoreRules.JOIN_CONDITION_PUSH,
                    CoreRules.FILTER_PROJECT_TRANSPOSE, CoreRules.FILTER_SORT_TRANSPOSE, CoreRules.FILTER_MERGE,
                    CoreRules.PROJECT_MERGE,
                    FILTER_AGGREGATE_TRANSPOSE, CoreRules.FILTER_SET_OP_TRANSPOSE,
                    CoreRules.FILTER_CORRELATE, CoreRules.UNION_MERGE, PruneEmptyRules.FILTER_INSTANCE,
                    PruneEmptyRules.PROJECT_INSTANCE, PruneEmptyRules.SORT_INSTANCE,
                    PruneEmptyRules.SORT_FETCH_ZERO_INSTANCE,
                    PruneEmptyRules.JOIN_LEFT_INSTANCE, PruneEmptyRules.JOIN_RIGHT_INSTANCE,
                    PruneEmptyRules.CORRELATE_LEFT_INSTANCE, PruneEmptyRules.CORRELATE_RIGHT_INSTANCE,
                    PruneEmptyRules.UNION_INSTANCE))
            .build();

    /** A window call whose value does not matter, as in a CASE with one result, has to go before the others move. */
    private static final RelOptRule WINDOW_REDUCE_EXPRESSIONS = ProjectReduceExpressionsRuleConfig.DEFAULT
            .withOperandSupplier(project -> project.operand(LogicalProject.class).predicate(Project::containsOver)
                    .anyInputs())
            .as(ProjectReduceExpressionsRuleConfig.class).toRule();

    /** After everything else: window calls move into nodes of their own. */
    static final HepProgram WINDOWS = HepProgram.builder()
            .addRuleCollection(List.of(WINDOW_REDUCE_EXPRESSIONS, CoreRules.PROJECT_TO_LOGICAL_PROJECT_AND_WINDOW,
                    CoreRules.PROJECT_MERGE))
            .build();
}
