package io.nokv.content.s3;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * The credentials and the region of a connection. The sources are those of the SDK's default chain, in its order. Unlike that chain, the first
 * source that is configured decides: if it fails, no other identity is used in its place. Profile files are read again, so that keys can be rotated.
 */
final class S3Credentials implements AwsCredentialsProvider, AutoCloseable {
    private enum Kind {
        /** The keys never change. */
        FIXED,
        /** The provider obtains new keys by itself. */
        RENEWED,
        /** The provider is replaced when the profile files change. */
        PROFILE
    }

    private record Source(String name, Kind kind, Supplier<AwsCredentialsProvider> factory) {}

    private static final System.Logger LOG = System.getLogger(S3Credentials.class.getName());
    private static final long RELOAD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final String CREDENTIAL_KEYS = "aws_access_key_id|role_arn|credential_process|login_session|sso_.*";
    private static final String NONE_FOUND = "no AWS credentials were found; set AWS_ACCESS_KEY_ID and "
            + "AWS_SECRET_ACCESS_KEY, or pass --profile, --credentials-file or --no-sign-request";

    private final S3Settings settings;
    private final String profileName;
    private final Source source;
    private volatile ProfileFile profiles;
    private @Nullable AwsCredentialsProvider provider;
    private long readAtNanos = System.nanoTime();
    /** The last problem with the profile files that was logged. */
    private String problem = "";
    private final AtomicLong generation = new AtomicLong();

    /** @throws S3SettingsException if the profile cannot be read, or if no source is configured */
    S3Credentials(S3Settings settings) {
        this.settings = settings;
        Path file = settings.credentialsFile();
        profiles = read(file);
        profileName = settings.profile() != null
                ? settings.profile()
                : file != null ? "default" : ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
        source = choose();
    }

    private static ProfileFile read(@Nullable Path file) {
        try (InputStream in = file == null ? null : Files.newInputStream(file)) {
            return in == null
                    ? ProfileFile.defaultProfileFile()
                    : ProfileFile.builder().content(in).type(ProfileFile.Type.CREDENTIALS).build();
        } catch (IOException | RuntimeException e) {
            throw new S3SettingsException(
                    "cannot read " + (file == null ? "the AWS profile files" : "the credentials file " + file) + ": "
                            + e,
                    e);
        }
    }

    private Source choose() {
        AwsCredentialsProvider own = settings.credentials();
        if (own != null) {
            return new Source("the application", own instanceof StaticCredentialsProvider ? Kind.FIXED : Kind.RENEWED,
                    () -> own);
        }
        if (settings.anonymous()) {
            return new Source("--no-sign-request", Kind.FIXED, AnonymousCredentialsProvider::create);
        }
        if (settings.credentialsFile() != null || settings.profile() != null) {
            return profileSource();
        }
        if (!System.getProperty(SdkSystemSetting.AWS_ACCESS_KEY_ID.property(), "").isBlank()) {
            return new Source("the system properties", Kind.FIXED, SystemPropertyCredentialsProvider::create);
        }
        if (value(SdkSystemSetting.AWS_ACCESS_KEY_ID).isPresent()) {
            return new Source("the environment variables", Kind.FIXED, EnvironmentVariableCredentialsProvider::create);
        }
        if (value(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE).isPresent()) {
            return new Source("AWS_WEB_IDENTITY_TOKEN_FILE", Kind.RENEWED,
                    WebIdentityTokenFileCredentialsProvider::create);
        }
        if (profileHasCredentials() || (!profileName.equals("default") && profiles.profile(profileName).isEmpty())) {
            return profileSource();
        }
        if (value(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI).isPresent()
                || value(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI).isPresent()) {
            return new Source("the container's endpoint", Kind.RENEWED,
                    () -> ContainerCredentialsProvider.builder().build());
        }
        // The role of this machine is not meant for a service other than AWS.
        if (settings.endpoint() != null) {
            throw new S3SettingsException(NONE_FOUND);
        }
        return new Source("the instance metadata service (otherwise " + NONE_FOUND + ")", Kind.RENEWED,
                InstanceProfileCredentialsProvider::create);
    }

    private static Optional<String> value(SdkSystemSetting setting) {
        return setting.getStringValue().filter(text -> !text.isBlank());
    }

    private Map<String, String> profile() {
        return profiles.profile(profileName).map(Profile::properties).orElse(Map.of());
    }

    private boolean profileHasCredentials() {
        return profile().keySet().stream().anyMatch(key -> key.matches(CREDENTIAL_KEYS));
    }

    private Source profileSource() {
        if (!profileHasCredentials()) {
            throw new S3SettingsException(settings.credentialsFile() != null
                    ? settings.credentialsFile() + " has no section [" + profileName + "] with credentials"
                    : "the AWS profile " + profileName + " does not exist or has no credentials; check ~/.aws/config");
        }
        return new Source("the profile " + profileName, Kind.PROFILE, () -> ProfileCredentialsProvider.builder()
                .profileFile(profiles).profileName(profileName).build());
    }

    ProfileFile profiles() {
        return profiles;
    }

    String profileName() {
        return profileName;
    }

    /** Returns the configured region. AWS redirects to the region of the bucket, so the region needs no discovery. */
    Region region() {
        return Region.of(Stream
                .of(settings.region(), value(SdkSystemSetting.AWS_REGION).orElse(null),
                        System.getenv("AWS_DEFAULT_REGION"), profile().get("region"))
                .filter(name -> name != null && !name.isBlank()).findFirst().orElse("us-east-1"));
    }

    /** Returns the file of private certificate authorities, from the settings, the environment or the profile, or null. */
    @Nullable
    Path caBundle() {
        return settings.caBundle() != null
                ? settings.caBundle()
                : Stream.of(System.getenv("AWS_CA_BUNDLE"), profile().get("ca_bundle"))
                        .filter(name -> name != null && !name.isBlank()).findFirst().map(Path::of).orElse(null);
    }

    /** Returns whether the source can replace a key that the service rejects. */
    boolean canChange() {
        return source.kind() != Kind.FIXED;
    }

    /** Returns a number that grows whenever changed profile files are adopted. */
    long generation() {
        return generation.get();
    }

    /** Adopts changed profile files, and returns the {@link #generation}. A file that is being rewritten leaves the previous keys in use. */
    synchronized long reload() {
        readAtNanos = System.nanoTime();
        if (source.kind() != Kind.PROFILE) {
            return generation.get();
        }
        ProfileFile previous = profiles;
        AwsCredentialsProvider replaced = provider;
        try {
            profiles = read(settings.credentialsFile());
            if (!profiles.equals(previous)) {
                resolveFirst();
                close(replaced);
                generation.incrementAndGet();
            }
            problem = "";
        } catch (RuntimeException e) {
            profiles = previous;
            if (!problem.equals(String.valueOf(e.getMessage()))) {
                problem = String.valueOf(e.getMessage());
                LOG.log(System.Logger.Level.WARNING,
                        "cannot reload " + source.name() + ", so its previous credentials stay in use: " + problem);
            }
        }
        return generation.get();
    }

    @Override
    public synchronized AwsCredentials resolveCredentials() {
        if (System.nanoTime() - readAtNanos > RELOAD_NANOS) {
            reload();
        }
        try {
            return provider == null ? resolveFirst() : provider.resolveCredentials();
        } catch (RuntimeException e) {
            throw new CredentialsUnavailableException(
                    "cannot get credentials from " + source.name() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Creates the provider. The SDK's STS clients take their region only from the settings of the process. Without one, they would query the
     * instance metadata service, and then use the global endpoint of STS even if another one is configured.
     */
    private AwsCredentials resolveFirst() {
        String property = SdkSystemSetting.AWS_REGION.property();
        String previous = System.setProperty(property, region().id());
        try {
            AwsCredentialsProvider created = source.factory().get();
            AwsCredentials credentials = created.resolveCredentials();
            provider = created;
            return credentials;
        } finally {
            if (previous == null) {
                System.clearProperty(property);
            } else {
                System.setProperty(property, previous);
            }
        }
    }

    @Override
    public synchronized void close() {
        close(provider);
    }

    private void close(@Nullable AwsCredentialsProvider unused) {
        if (settings.credentials() == null && unused instanceof SdkAutoCloseable closeable) {
            closeable.close();
        }
    }
}
