# bash completion for {program}                                -*- shell-script -*-
#
# The program itself finds the candidates. It receives the words typed so far and prints one candidate per line (with an
# optional description after a tab), and then ":" with flags for bash: 1 error, 2 add no space, 4 offer no files.

_{program}_words() {
    # bash also splits words at "=" and ":". Join the parts that were typed without spaces between them.
    local line=${COMP_LINE:0:COMP_POINT} word i
    words=()
    for ((i = 0; i <= COMP_CWORD; i++)); do
        word=${COMP_WORDS[i]}
        if [[ $i -eq 0 || $line == [[:space:]]* ]]; then
            words+=("")
            line=${line#"${line%%[![:space:]]*}"}
        fi
        [[ $i -lt COMP_CWORD ]] || word=$line
        words[${#words[@]} - 1]+=$word
        line=${line#"$word"}
    done
}

_{program}() {
    local words answer directive line candidate width=0
    local -a candidates=() descriptions=()
    COMPREPLY=()
    _{program}_words
    local current=${words[${#words[@]} - 1]}
    answer=$("${COMP_WORDS[0]}" {request} "${words[@]:1}" 2> /dev/null) || return
    directive=${answer##*:}
    [[ $directive =~ ^[0-9]+$ ]] || return
    ((directive & 1)) && return
    if ((directive & 2)); then compopt -o nospace 2> /dev/null; fi
    if ((directive & 4)); then compopt +o default 2> /dev/null; fi

    while IFS= read -r line; do
        [[ -n $line && $line != :* ]] || continue
        candidate=${line%%$'\t'*}
        [[ $candidate == "$current"* ]] || continue
        candidates+=("$candidate")
        [[ $line == *$'\t'* ]] && descriptions+=("${line#*$'\t'}") || descriptions+=("")
        ((${#candidate} > width)) && width=${#candidate}
    done <<< "$answer"

    # Add descriptions only when bash lists several candidates (COMP_TYPE 63 is "?"), because they must not be inserted.
    if ((${#candidates[@]} > 1 && COMP_TYPE == 63)); then
        local i
        for i in "${!candidates[@]}"; do
            printf -v line '%-*s  %s' "$width" "${candidates[i]}" "${descriptions[i]:+(${descriptions[i]})}"
            COMPREPLY+=("${line:0:${COLUMNS:-80}}")
        done
        return
    fi

    # bash replaces only the text after the last "=" or ":".
    local kept=${current%"${current##*[=:]}"}
    for candidate in "${candidates[@]}"; do
        COMPREPLY+=("${candidate#"$kept"}")
    done
}

complete -o default -F _{program} {program}
