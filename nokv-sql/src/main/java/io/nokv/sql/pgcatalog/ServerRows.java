package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.User;
import io.nokv.sql.pgcatalog.CatalogSnapshot.Role;
import io.nokv.sql.setting.SettingRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The tables of pg_catalog that describe the whole server: databases, roles, settings and time zones. */
final class ServerRows {
    /** PostgreSQL shows this whether a role has a password or not. */
    private static final String PASSWORD = "********";

    private ServerRows() {}

    static void register(BiConsumer<String, SystemRows.Source> tables) {
        tables.accept("pg_database", ServerRows::databases);
        tables.accept("pg_tablespace", (_, rows) -> rows.add().set("oid", Oids.DEFAULT_TABLESPACE)
                .set("spcname", "pg_default").set("spcowner", Oids.OWNER));
        tables.accept("pg_roles", ServerRows::roles);
        tables.accept("pg_user", ServerRows::users);
        tables.accept("pg_group", ServerRows::groups);
        tables.accept("pg_auth_members", ServerRows::members);
        tables.accept("pg_settings", ServerRows::settings);

        tables.accept("pg_timezone_names", ServerRows::timeZones);
    }

    private static void databases(CatalogSnapshot catalog, SystemRows rows) {
        catalog.databases().forEach((name, oid) -> rows.add().set("oid", oid).set("datname", name)
                .set("datdba", Oids.OWNER).set("encoding", Oids.UTF8).set("datlocprovider", "c")
                .set("datallowconn", true).set("datconnlimit", -1).set("dattablespace", Oids.DEFAULT_TABLESPACE)
                .set("datcollate", "C").set("datctype", "C"));
    }

    private static void roles(CatalogSnapshot catalog, SystemRows rows) {
        for (Role role : catalog.roles().values()) {
            boolean superuser = role.user().administrator();
            rows.add().set("oid", role.oid()).set("rolname", role.name()).set("rolsuper", superuser)
                    .set("rolinherit", true).set("rolcreaterole", superuser).set("rolcreatedb", superuser)
                    .set("rolcanlogin", role.user().login()).set("rolreplication", false).set("rolconnlimit", -1)
                    .set("rolpassword", PASSWORD).set("rolbypassrls", superuser)
                    .set("rolconfig", settingsOf(role.user()));
        }
    }

    private static void users(CatalogSnapshot catalog, SystemRows rows) {
        for (Role role : catalog.roles().values()) {
            User user = role.user();
            if (user.login()) {
                rows.add().set("usename", user.name()).set("usesysid", role.oid())
                        .set("usecreatedb", user.administrator()).set("usesuper", user.administrator())
                        .set("userepl", false).set("usebypassrls", user.administrator()).set("passwd", PASSWORD)
                        .set("useconfig", settingsOf(user));
            }
        }
    }

    private static @Nullable List<String> settingsOf(User user) {
        return user.settings().isEmpty()
                ? null
                : user.settings().entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue()).toList();
    }

    private static void groups(CatalogSnapshot catalog, SystemRows rows) {
        for (Role role : catalog.roles().values()) {
            if (!role.user().login()) {
                rows.add().set("groname", role.name()).set("grosysid", role.oid()).set("grolist",
                        membersOf(catalog, role).stream().map(Role::oid).toList());
            }
        }
    }

    private static void members(CatalogSnapshot catalog, SystemRows rows) {
        for (Role role : catalog.roles().values()) {
            for (Role member : membersOf(catalog, role)) {
                rows.add().set("roleid", role.oid()).set("member", member.oid()).set("grantor", Oids.OWNER);
            }
        }
    }

    private static List<Role> membersOf(CatalogSnapshot catalog, Role role) {
        catalog.execution().tick();
        return catalog.roles().values().stream().filter(each -> each.user().memberOf().contains(role.name())).toList();
    }

    private static void settings(CatalogSnapshot catalog, SystemRows rows) {
        SettingRegistry.all().forEach(setting -> {
            String name = setting.label();
            String initial = setting.initial();
            String value = catalog.setting(name);
            rows.add().set("name", name).set("setting", value)
                    .set("context", setting.rule() == null ? "internal" : "user")
                    .set("vartype", initial.equals("on") || initial.equals("off") ? "bool" : "string")
                    .set("source", value == null || value.equals(initial) ? "default" : "session")
                    .set("boot_val", initial).set("reset_val", initial).set("pending_restart", false);
        });
    }

    private static void timeZones(CatalogSnapshot catalog, SystemRows rows) {
        Instant now = Instant.ofEpochMilli(catalog.execution().nowMillis());
        DateTimeFormatter abbreviation = DateTimeFormatter.ofPattern("z", Locale.ENGLISH);
        for (String name : new TreeSet<>(ZoneId.getAvailableZoneIds())) {
            ZonedDateTime local = now.atZone(ZoneId.of(name));
            rows.add().set("name", name).set("abbrev", abbreviation.format(local))
                    .set("utc_offset", Duration.ofSeconds(local.getOffset().getTotalSeconds()))
                    .set("is_dst", local.getZone().getRules().isDaylightSavings(now));
        }
    }
}
