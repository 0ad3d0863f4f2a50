# Completes the flags that the server lists in its help. Other words are completed as file names.
_etcd() {
    local command=() flags
    [[ $2 == -* ]] || return 0
    case ${COMP_WORDS[1]} in
        gateway | grpc-proxy) command=("${COMP_WORDS[1]}" start) ;;
    esac
    flags=$("$1" "${command[@]}" --help 2> /dev/null | grep -oE '^(  |      )--[a-z0-9-]+')
    mapfile -t COMPREPLY < <(compgen -W "$flags" -- "$2")
}

complete -o default -F _etcd etcd
