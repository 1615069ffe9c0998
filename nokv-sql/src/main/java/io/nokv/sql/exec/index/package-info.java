/** Scans through the secondary indexes of a mount. Plans outlive indexes, so each execution decides whether to use one. */
package io.nokv.sql.exec.index;
