package io.nokv.benchmark.sql;

/** What people ask about many files, for ours and for a PostgreSQL table {@code entries} that also has the paths. */
enum Question {
    COUNT("how many entries", "SELECT count(*) FROM entries"),
    TYPES("entries and bytes by type", "SELECT type, count(*), sum(size) FROM entries GROUP BY type"),
    EXTENSIONS("entries by extension", "SELECT split_part(name, '.', 2), count(*) FROM entries GROUP BY 1"),
    LARGEST("the largest ten", "SELECT name, size FROM entries ORDER BY size DESC LIMIT 10"),
    DUPLICATES("same name and size in many places",
            "SELECT name, size, count(*) FROM entries GROUP BY name, size HAVING count(*) > 100"),
    ENDING("names that end in .tmp", "SELECT count(*) FROM entries WHERE name LIKE '%.tmp'"),
    OLD_AND_LARGE("bytes by owner of large files",
            "SELECT uid, count(*), sum(size) FROM entries WHERE size > 1000000000 GROUP BY uid"),
    FULLEST("the ten fullest directories",
            "SELECT parent, count(*) FROM entries GROUP BY parent ORDER BY 2 DESC, 1 LIMIT 10"),
    BELOW("entries and bytes below a directory", "SELECT count(*), sum(size) FROM TABLE(SUBTREE('/project-07'))",
            "SELECT count(*), sum(size) FROM entries WHERE path LIKE '/project-07/%'"),
    PATHS("all paths and sizes", "SELECT path, size FROM TABLE(SUBTREE('/'))", "SELECT path, size FROM entries"),
    DIRECTORY("a directory of 1,000",
            "SELECT name, type, size, mode FROM entries WHERE parent = INODE_OF('/project-07/run-11') ORDER BY name",
            "SELECT name, type, size, mode FROM entries WHERE parent = (SELECT inode FROM entries WHERE path = '/project-07/run-11') ORDER BY name"),

    DU("du of everything", "SELECT files + directories - 1, bytes FROM TABLE(DU('/'))",
            "SELECT count(*), sum(size) FROM entries"),

    PROJECTS("du of each project", "SELECT path, bytes FROM TABLE(DU('/', 1)) WHERE depth = 1",
            "SELECT substr(path, 1, 11), sum(size) FROM entries GROUP BY 1"),

    AGES("files and bytes by month",
            "SELECT extract(month FROM mtime), count(*), sum(size) FROM entries WHERE type = 'FILE' GROUP BY 1"),

    SIZES("files by class of size",
            "SELECT CASE WHEN size < 1000000 THEN 'small' WHEN size < 1000000000 THEN 'medium' ELSE 'large' END, count(*) FROM entries GROUP BY 1"),

    NEWEST("the newest ten of an owner",
            "SELECT inode, name FROM entries WHERE uid = 1007 ORDER BY mtime DESC, inode LIMIT 10"),

    NAMES("how many different names", "SELECT count(DISTINCT name) FROM entries"),

    JOIN("a join of dentries and inodes",
            "SELECT i.uid, sum(i.size) FROM dentries d JOIN inodes i ON i.inode = d.inode WHERE d.name LIKE 'part-0000%' GROUP BY i.uid",
            "SELECT i.uid, sum(i.size) FROM entries d JOIN entries i ON i.inode = d.inode WHERE d.name LIKE 'part-0000%' GROUP BY i.uid"),

    PARENTS("large files with their directories",
            "SELECT p.name, count(*) FROM entries f JOIN entries p ON p.inode = f.parent WHERE f.size > 8000000000 GROUP BY p.name"),

    TWINS("a join of two subtrees",
            "SELECT count(*) FROM TABLE(SUBTREE('/project-01')) a JOIN TABLE(SUBTREE('/project-02')) b ON a.name = b.name AND a.size = b.size",
            "SELECT count(*) FROM entries a JOIN entries b ON a.name = b.name AND a.size = b.size WHERE a.path LIKE '/project-01/%' AND b.path LIKE '/project-02/%'"),

    RANKS("the largest three of each owner",
            "SELECT uid, size FROM (SELECT uid, size, rank() OVER (PARTITION BY uid ORDER BY size DESC) AS place FROM entries WHERE size > 1000000000) ranked WHERE place <= 3");

    final String title;
    final String ours;
    final String postgres;

    Question(String title, String sql) {
        this(title, sql, sql);
    }

    Question(String title, String ours, String postgres) {
        this.title = title;
        this.ours = ours;
        this.postgres = postgres;
    }
}
