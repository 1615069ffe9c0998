/** The releases that clients and servers state to each other. The JDBC driver includes this package. */
package io.nokv.base.release;
