/** Serves NoKV through Apache Calcite's stock {@code avatica-server}. The guide is {@code docs/guides/avatica.md}. */
package io.nokv.examples.avatica;
