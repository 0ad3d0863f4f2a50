# fish completion for {program}                                -*- shell-script -*-
#
# The program itself finds the candidates. It receives the words typed so far and prints one candidate per line (with an
# optional description after a tab), and then ":" with flags for fish: 1 error, 2 add no space, 4 offer no files.

function __{program}_candidates
    set -l words (commandline --tokenize --cut-at-cursor --current-process)
    set -l current (commandline --current-token --cut-at-cursor)
    set -l answer ($words[1] {request} $words[2..-1] "$current" 2>/dev/null)
    or return 1
    set -l directive (string replace ':' '' -- $answer[-1])
    string match --quiet --regex '^[0-9]+$' -- $directive
    or return 1
    test (math "bitand($directive, 1)") -eq 0
    or return 1
    if test (count $answer) -gt 1
        printf '%s\n' $answer[1..-2]
    else if test (math "bitand($directive, 4)") -eq 0
        __fish_complete_path $current
    end
end

complete --command {program} --erase
complete --command {program} --no-files --arguments '(__{program}_candidates)'
