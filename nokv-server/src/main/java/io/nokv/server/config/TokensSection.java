package io.nokv.server.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * The settings for logins with JSON Web Tokens.
 *
 * @param issuers The issuers whose JSON Web Tokens log in. Each key is a value of the claim {@code iss}. With an issuer, a database without
 *     users gets the superuser {@code admin}, who has no password unless {@code adminPasswordFile} is set.
 */
public record TokensSection(Map<String, Issuer> issuers) {
    static final String ISSUERS = "tokens.issuers";

    public TokensSection(@Nullable Map<String, Issuer> issuers) {
        this.issuers = issuers == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(issuers));
        this.issuers.forEach((name, issuer) -> {
            if (issuer == null) {
                throw ConfigException.ofField(ISSUERS, "must have an object for the issuer " + name);
            }
            if (issuer.keysFile().isEmpty() && issuer.keysUrl().isEmpty() && !isSecureUrl(name)) {
                throw ConfigException.ofField(ISSUERS, "has the issuer " + name
                        + ", whose keys cannot be discovered because it is not an https URL; set its \"keysFile\" or \"keysUrl\"");
            }
        });
    }

    /** Returns whether the network cannot alter a response from {@code url}: it uses TLS, or it is on this machine. */
    public static boolean isSecureUrl(String url) {
        try {
            URI uri = new URI(url);
            return uri.getHost() != null && uri.getUserInfo() == null && ("https".equals(uri.getScheme())
                    || ("http".equals(uri.getScheme()) && uri.getHost().matches("localhost|127(\\.\\d+){3}|\\[::1]")));
        } catch (URISyntaxException _) {
            return false;
        }
    }

    /**
     * A trusted issuer. Without {@code keysFile} and {@code keysUrl}, its keys are found by OpenID Connect discovery. Absent texts are empty.
     *
     * @param audience Required. The value that the claim {@code aud} must contain.
     * @param keysFile A file with the issuer's JSON Web Key Set.
     * @param keysUrl The {@code https} URL of the key set.
     * @param authorityFile The CA certificates that verify the issuer's server. By default, those of the JVM.
     * @param bearerTokenFile A file with a token for requesting the keys. It is read for each request.
     * @param createUsers Whether a login creates a missing user, without a password or privileges. The default is {@code false}.
     * @param rules Required. A list of rules. The first matching rule with a {@code user} selects the user, and every matching rule with a
     *     {@code role} adds a role.
     */
    public record Issuer(String audience, String keysFile, String keysUrl, String authorityFile, String bearerTokenFile,
            boolean createUsers, List<Rule> rules) {
        public Issuer(@Nullable String audience, @Nullable String keysFile, @Nullable String keysUrl,
                @Nullable String authorityFile, @Nullable String bearerTokenFile, boolean createUsers,
                @Nullable List<Rule> rules) {
            if (audience == null || audience.isBlank()) {
                throw new ConfigException(
                        "\"audience\" is missing; without it, tokens for other services would log in");
            }
            if (rules == null || rules.stream().anyMatch(Objects::isNull)
                    || rules.stream().allMatch(rule -> rule.user().isEmpty())) {
                throw new ConfigException("\"rules\" must be a list of objects, of which at least one has a \"user\"");
            }
            this.audience = audience;
            this.keysFile = path("keysFile", keysFile);
            this.keysUrl = Objects.requireNonNullElse(keysUrl, "");
            this.authorityFile = path("authorityFile", authorityFile);
            this.bearerTokenFile = path("bearerTokenFile", bearerTokenFile);
            this.createUsers = createUsers;
            this.rules = List.copyOf(rules);
            if (!this.keysFile.isEmpty() && !(this.keysUrl + this.authorityFile + this.bearerTokenFile).isEmpty()) {
                throw new ConfigException(
                        "\"keysFile\" cannot be combined with \"keysUrl\", \"authorityFile\" or \"bearerTokenFile\"");
            }
            if (!this.keysUrl.isEmpty() && !isSecureUrl(this.keysUrl)) {
                throw new ConfigException("\"keysUrl\" must be an https URL without a user name");
            }
        }

        private static String path(String field, @Nullable String value) {
            return value == null ? "" : LocalPath.field(field, value);
        }
    }

    /**
     * A mapping from a claim to either a user or a role. The other one is empty. Both can refer to the groups of the expression as {@code $1} to {@code $9}.
     *
     * @param claim The claim to test, by default {@code sub}. For a nested claim, write a JSON Pointer such as
     *     {@code /kubernetes.io/namespace}. {@code email} and {@code /email} do not match if {@code email_verified} is false.
     * @param matches A regular expression that must match the whole value, or an element of an array.
     * @param user The user's name, in which {@code $1} to {@code $9} stand for the groups of the expression. A rule can select a superuser
     *     only by a name without {@code $}.
     * @param role The name of a role, in the same form. A rule has either {@code user} or {@code role}.
     */
    public record Rule(String claim, String matches, String user, String role) {
        private static final Pattern REFERENCE = Pattern.compile("\\$([1-9])");

        public Rule(@Nullable String claim, @Nullable String matches, @Nullable String user, @Nullable String role) {
            if (matches == null) {
                throw new ConfigException("\"matches\" is missing; write a regular expression for the claim's value");
            }
            this.claim = Objects.requireNonNullElse(claim, "sub");
            this.matches = matches;
            this.user = Objects.requireNonNullElse(user, "");
            this.role = Objects.requireNonNullElse(role, "");
            if (this.user.isEmpty() == this.role.isEmpty()) {
                throw new ConfigException("a rule must have either \"user\" or \"role\"");
            }
            checkName(this.user + this.role, matches);
        }

        private static void checkName(String name, String expression) {
            int groups;
            try {
                groups = Pattern.compile(expression).matcher("").groupCount();
            } catch (PatternSyntaxException e) {
                throw new ConfigException("\"matches\" is not a regular expression: " + e.getDescription());
            }
            Matcher references = REFERENCE.matcher(name);
            if (references.results().anyMatch(reference -> Integer.parseInt(reference.group(1)) > groups)) {
                throw new ConfigException(name + " refers to a group that \"matches\" does not have");
            }
            if (!name.matches("([A-Za-z0-9_.@-]|\\$[1-9](?![0-9]))+")) {
                throw new ConfigException(name + " is not a valid name; use A-Z a-z 0-9 _ . @ - and $1 to $9");
            }
        }
    }
}
