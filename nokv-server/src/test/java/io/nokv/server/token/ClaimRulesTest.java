package io.nokv.server.token;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.nokv.server.config.TokensSection;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The mapping of claims to users. */
class ClaimRulesTest {
    @ParameterizedTest
    @CsvSource({"email, true", "email, false", "/email, true", "/email, false"})
    void onlyAVerifiedAddressSelectsAUser(String claim, boolean isVerified) {
        ClaimRules rules = new ClaimRules(List.of(new TokensSection.Rule(claim, "(.+)@corp", "$1", "")));
        assertEquals(isVerified, rules
                .apply(JsonNodeFactory.instance.objectNode().put("email", "ada@corp").put("email_verified", isVerified))
                .isPresent());
    }
}
