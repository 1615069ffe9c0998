package io.nokv.hadoop;

import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.sql.SQLException;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSMainOperationsBaseTest;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileContextCreateMkdirBaseTest;
import org.apache.hadoop.fs.FileContextMainOperationsBaseTest;
import org.apache.hadoop.fs.FileContextPermissionBase;
import org.apache.hadoop.fs.FileContextTestHelper;
import org.apache.hadoop.fs.FileContextURIBase;
import org.apache.hadoop.fs.FileContextUtilBase;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileSystemContractBaseTest;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.contract.AbstractContractAppendTest;
import org.apache.hadoop.fs.contract.AbstractContractContentSummaryTest;
import org.apache.hadoop.fs.contract.AbstractContractCopyFromLocalTest;
import org.apache.hadoop.fs.contract.AbstractContractCreateTest;
import org.apache.hadoop.fs.contract.AbstractContractDeleteTest;
import org.apache.hadoop.fs.contract.AbstractContractGetEnclosingRoot;
import org.apache.hadoop.fs.contract.AbstractContractGetFileStatusTest;
import org.apache.hadoop.fs.contract.AbstractContractMkdirTest;
import org.apache.hadoop.fs.contract.AbstractContractOpenTest;
import org.apache.hadoop.fs.contract.AbstractContractRenameTest;
import org.apache.hadoop.fs.contract.AbstractContractRootDirectoryTest;
import org.apache.hadoop.fs.contract.AbstractContractSeekTest;
import org.apache.hadoop.fs.contract.AbstractContractSetTimesTest;
import org.apache.hadoop.fs.contract.AbstractContractUnbufferTest;
import org.apache.hadoop.fs.contract.AbstractContractVectoredReadTest;
import org.apache.hadoop.fs.contract.AbstractFSContract;
import org.apache.hadoop.fs.contract.ContractOptions;
import org.apache.hadoop.fs.permission.FsPermission;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/**
 * Hadoop's own tests of {@code FileSystem} and {@code FileContext}. A test that Hadoop skips fails here. The suites of capabilities that NoKV does not
 * declare are left out: batched deletes, concat, ETags, path handles, multipart uploads, leases, safe mode, stream statistics and symlinks.
 */
@Tag(Tier.SYSTEM)
@ExtendWith(HadoopContractTest.NoSkips.class)
class HadoopContractTest {
    /** The suites log each step. A logger without a reference would lose its level. */
    private static final Logger HADOOP_LOG = Logger.getLogger("org.apache.hadoop");

    private static TestDatabase database;

    static final class NoSkips implements TestExecutionExceptionHandler, LifecycleMethodExecutionExceptionHandler {
        @Override
        public void handleTestExecutionException(ExtensionContext context, Throwable thrown) throws Throwable {
            throw thrown instanceof TestAbortedException
                    ? new AssertionError("Hadoop skipped the test", thrown)
                    : thrown;
        }

        @Override
        public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable thrown)
                throws Throwable {
            handleTestExecutionException(context, thrown);
        }
    }

    /** The capabilities that NoKV declares. */
    private static final class Contract extends AbstractFSContract {
        private static final List<String> DECLARED = List.of(ContractOptions.SUPPORTS_APPEND,
                ContractOptions.SUPPORTS_HFLUSH, ContractOptions.SUPPORTS_HSYNC,
                ContractOptions.METADATA_UPDATED_ON_HSYNC, ContractOptions.SUPPORTS_ATOMIC_RENAME,
                ContractOptions.SUPPORTS_ATOMIC_DIRECTORY_DELETE, ContractOptions.RENAME_RETURNS_FALSE_IF_DEST_EXISTS,
                ContractOptions.RENAME_RETURNS_FALSE_IF_SOURCE_MISSING, ContractOptions.IS_CASE_SENSITIVE,
                ContractOptions.SUPPORTS_GETFILESTATUS, ContractOptions.SUPPORTS_SETTIMES,
                ContractOptions.SUPPORTS_UNIX_PERMISSIONS, ContractOptions.SUPPORTS_SEEK,
                ContractOptions.REJECTS_SEEK_PAST_EOF, ContractOptions.SUPPORTS_POSITIONED_READABLE,
                ContractOptions.SUPPORTS_UNBUFFER, ContractOptions.SUPPORTS_STRICT_EXCEPTIONS,
                ContractOptions.TEST_ROOT_TESTS_ENABLED);

        private final FileSystem files;
        private final Path testPath;

        Contract(Configuration configuration, URI uri, String testPath) {
            super(configuration);
            DECLARED.forEach(capability -> configuration.setBoolean(getConfKey(capability), true));
            this.testPath = new Path(testPath);
            try {
                this.files = TestDatabase.fileSystem(uri);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public FileSystem getTestFileSystem() {
            return files;
        }

        @Override
        public String getScheme() {
            return "nokv";
        }

        @Override
        public Path getTestPath() {
            return testPath;
        }
    }

    @BeforeAll
    static void start(@TempDir java.nio.file.Path directory) throws IOException {
        HADOOP_LOG.setLevel(Level.WARNING);
        database = new TestDatabase(directory);
        database.createMount("contract");
        database.createMount("root");
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    @Nested
    class Append extends AbstractContractAppendTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri(), "/contract/test");
        }
    }

    @Nested
    class ContentSummary extends AbstractContractContentSummaryTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri(), "/contract/test");
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class CopyFromLocal extends AbstractContractCopyFromLocalTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri(), "/contract/test");
        }
    }

    @Nested
    class Create extends AbstractContractCreateTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri(), "/contract/test");
        }
    }

    @Nested
    class Delete extends AbstractContractDeleteTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri(), "/contract/test");
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class GetFileStatus extends AbstractContractGetFileStatusTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri(), "/contract/test");
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class Mkdir extends AbstractContractMkdirTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri(), "/contract/test");
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class Open extends AbstractContractOpenTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri(), "/contract/test");
        }
    }

    @Nested
    class Rename extends AbstractContractRenameTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri(), "/contract/test");
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class Seek extends AbstractContractSeekTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri(), "/contract/test");
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class SetTimes extends AbstractContractSetTimesTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri(), "/contract/test");
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class Unbuffer extends AbstractContractUnbufferTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri(), "/contract/test");
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class VectoredRead extends AbstractContractVectoredReadTest {
        VectoredRead(String bufferType) {
            super(bufferType);
        }

        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri(), "/contract/test");
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class EnclosingRoot extends AbstractContractGetEnclosingRoot {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri("contract"), "/test");
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class RootDirectory extends AbstractContractRootDirectoryTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new Contract(configuration, database.uri("root"), "/test");
        }
    }

    @Nested
    class FileSystemContract extends FileSystemContractBaseTest {
        @BeforeEach
        void open() throws IOException {
            fs = TestDatabase.fileSystem(database.uri("root"));
        }
    }

    /** Runs as a user who is subject to POSIX permissions, because the suite expects an unreadable directory to fail. */
    @Nested
    @Tag(Tier.SLOW)
    class FileSystemOperations extends FSMainOperationsBaseTest {
        FileSystemOperations() {
            super("/posix/test");
        }

        @BeforeAll
        static void createUser() throws IOException, SQLException {
            database.createMount("posix");
            database.execute("posix", "CREATE USER ada PASSWORD '" + TestDatabase.PASSWORD + "'",
                    "ALTER USER ada UID 1000 GID 1000", "GRANT ALL ON MOUNT posix TO ada");
            TestDatabase.fileSystem(database.uri()).setPermission(new Path("/posix"), new FsPermission((short) 0777));
        }

        @Override
        protected FileSystem createFileSystem() throws IOException {
            return FileSystem.get(database.uri(), TestDatabase.configuration("ada"));
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class ContextOperations extends FileContextMainOperationsBaseTest {
        @Override
        protected FileContextTestHelper createFileContextHelper() {
            return new FileContextTestHelper("/contract/context");
        }

        @Override
        @BeforeEach
        public void setUp() throws Exception {
            fc = TestDatabase.context(database.uri());
            super.setUp();
        }

        @Override
        protected boolean listCorruptedBlocksSupported() {
            return false;
        }
    }

    @Nested
    class ContextCreateMkdir extends FileContextCreateMkdirBaseTest {
        @Override
        protected FileContextTestHelper createFileContextHelper() {
            return new FileContextTestHelper("/contract/context");
        }

        @Override
        @BeforeEach
        public void setUp() throws Exception {
            fc = TestDatabase.context(database.uri());
            super.setUp();
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class ContextPermissions extends FileContextPermissionBase {
        @Override
        protected FileContext getFileContext() throws IOException {
            return TestDatabase.context(database.uri("contract"));
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class ContextUris extends FileContextURIBase {
        @Override
        @BeforeEach
        public void setUp() throws Exception {
            fc1 = TestDatabase.context(database.uri("contract"));
            fc2 = TestDatabase.context(database.uri("contract"));
            super.setUp();
        }
    }

    @Nested
    @Tag(Tier.SLOW)
    class ContextCopies extends FileContextUtilBase {
        @Override
        @BeforeEach
        public void setUp() throws Exception {
            fc = TestDatabase.context(database.uri("contract"));
            super.setUp();
        }
    }
}
