# NoKV writes this file. Git's hooks read it with the name of the hook in $nokv_hook.
# To turn it off, run: git config nokv.hooks false

nokv_run() {
    if command -v @PROGRAM@ >/dev/null 2>&1; then
        @PROGRAM@ hook "$@"
    else
        echo "nokv: the $1 hook cannot find the nokv command; add it to PATH, or skip the hook with --no-verify" >&2
        return 1
    fi
}

# Each push or pull records the label that its folder has received.
nokv_report_unpulled() {
    nokv_labels=$(git rev-parse --git-path nokv/labels)
    git ls-files -z -- '*.nokv' | tr '\000' '\n' | uniq | while IFS= read -r nokv_file; do
        if grep -qs '^dataset: ' "./$nokv_file" && ! tr -d '\r' <"./$nokv_file" | grep -qsxFf "$nokv_labels/$nokv_file" 2>/dev/null; then
            printf 'nokv: %s does not have the version that its pointer names; run nokv pull\n' "${nokv_file%.nokv}" >&2
        fi
    done
}

nokv_changes_pointers() {
    while read -r nokv_ref nokv_local nokv_ref nokv_remote; do
        case $nokv_local in *[!0]*)
            [ -z "$(git rev-list -1 --full-history "$nokv_local" --not --remotes -- '*.nokv')" ] || return 0
            case $nokv_remote in *[!0]*) git diff --quiet "$nokv_remote" "$nokv_local" -- '*.nokv' 2>/dev/null || return 0 ;; esac ;;
        esac
    done
    return 1
}

if [ "$(git config --bool nokv.hooks)" != false ]; then
    case $nokv_hook in
    pre-commit)
        nokv_report_unpulled
        [ -z "$(git ls-files -- '*.nokv')" ] || nokv_run pre-commit || :
        ;;
    pre-push)
        nokv_refs=$(cat)
        if [ -n "$nokv_refs" ]; then
            if printf '%s\n' "$nokv_refs" | nokv_changes_pointers; then
                printf '%s\n' "$nokv_refs" | nokv_run pre-push || exit 1
            fi
            # The rest of the hook reads the same input.
            exec <<EOF
$nokv_refs
EOF
        fi
        ;;
    post-rewrite) [ "$1" != rebase ] || nokv_report_unpulled ;;
    *) [ -d "$(git rev-parse --git-path rebase-merge)" ] || nokv_report_unpulled ;;
    esac
fi
