package io.nokv.server.token;

import com.fasterxml.jackson.databind.JsonNode;
import io.nokv.fsmeta.exec.auth.UserTable;
import io.nokv.server.config.TokensSection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The rules of one issuer, which map the claims of a verified token to a user and roles. Immutable. */
final class ClaimRules {
    /**
     * The result of the rules.
     *
     * @param isLiteral whether the configuration spells out the user's name, so that no claim has chosen it
     * @param roles sorted and distinct
     */
    record Mapping(String user, boolean isLiteral, List<String> roles) {}

    private record Compiled(TokensSection.Rule rule, Pattern pattern) {
        /** Returns the valid names that the template yields for the values of the claim. */
        Stream<String> names(JsonNode claims, String template) {
            if (template.isEmpty()
                    || (List.of("email", "/email").contains(rule.claim())
                            && !claims.path("email_verified").asBoolean(true))) {
                return Stream.empty();
            }
            JsonNode claim = rule.claim().startsWith("/") ? claims.at(rule.claim()) : claims.path(rule.claim());
            return (claim.isArray() ? claim.valueStream() : Stream.of(claim))
                    .filter(value -> value.isValueNode() && !value.isNull())
                    .map(value -> pattern.matcher(value.asText())).filter(Matcher::matches)
                    .map(match -> expand(match, template)).filter(UserTable::isValidName);
        }

        private static String expand(Matcher match, String template) {
            StringBuilder name = new StringBuilder();
            match.appendReplacement(name, template);
            return name.toString();
        }
    }

    private final List<Compiled> rules;

    ClaimRules(List<TokensSection.Rule> rules) {
        this.rules = rules.stream().map(rule -> new Compiled(rule, Pattern.compile(rule.matches()))).toList();
    }

    /** Returns nothing if no rule selects a user. */
    Optional<Mapping> apply(JsonNode claims) {
        List<String> roles = rules.stream().flatMap(each -> each.names(claims, each.rule.role())).distinct().sorted()
                .toList();
        return rules.stream().flatMap(each -> each.names(claims, each.rule.user())
                .map(user -> new Mapping(user, user.equals(each.rule.user()), roles))).findFirst();
    }
}
