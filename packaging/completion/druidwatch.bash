# bash completion of druidwatch

_druidwatch() {
    local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD-1]}
    local commands="run check status audit discover drill report replay record ok-to-stop roll maintenance test-alert runbook rules version"
    local every="--log.level= --log.format= --version --help"
    local configured="--config.file= --config.check --config.syntax-only"
    local served="--config.auto-reload --web.listen-address= --web.systemd-socket --web.config.file= --web.external-url= --web.route-prefix= --rules.runbooks="
    local searching="--http.config.file= --cluster.name="
    local webhook="--webhook.url-file= --webhook.format="
    local login="--metadata.user= --metadata.password-file="
    local asking="--url= --user= --http.config.file= --format="
    local command=run each flag

    for each in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
        [[ " $commands " == *" $each "* ]] && command=$each && break
    done

    # "=" splits words: --flag=value is three of them.
    [[ $word == "=" ]] && word="" flag=$before
    [[ $before == "=" ]] && flag=${COMP_WORDS[COMP_CWORD-2]}
    [[ $before == --* && $word != -* && -z $flag ]] && flag=$before
    case $flag in
        --config.file | --web.config.file | --http.config.file | --out | --disable-worker | --enable-worker | --switchover | \
            --webhook.url-file | --metadata.password-file)
            compopt -o filenames
            mapfile -t COMPREPLY < <(compgen -f -- "$word")
            return ;;
        --format)
            local formats="text json"
            [[ $command == report ]] && formats+=" markdown"
            mapfile -t COMPREPLY < <(compgen -W "$formats" -- "$word")
            return ;;
        --rules.format) mapfile -t COMPREPLY < <(compgen -W "prometheus alertmanager kubernetes" -- "$word"); return ;;
        --webhook.format) mapfile -t COMPREPLY < <(compgen -W "slack mattermost discord google_chat teams alertmanager" -- "$word"); return ;;
        --log.level) mapfile -t COMPREPLY < <(compgen -W "debug info warn error" -- "$word"); return ;;
        --log.format) mapfile -t COMPREPLY < <(compgen -W "logfmt json" -- "$word"); return ;;
        --web.listen-address | --web.external-url | --web.route-prefix | --url | --timeout | --cluster.name | --rules.runbooks | --at | --from | --to) return ;;
    esac

    local words=$every
    case $command in
        run) words+=" $configured $searching $served $webhook $login" ;;
        check) words+=" $configured $searching --timeout=" ;;
        status) words+=" $asking --watch --at=" ;;
        audit) words+=" $configured $searching --format=" ;;
        discover) words+=" $searching $webhook $login" ;;
        drill) words+=" $asking --timeout=" ;;
        report) words+=" $asking --from= --to= --cluster.name= --objective=" ;;
        replay) words+=" --url= --user= --config.file= --http.config.file= --format= --from= --to=" ;;
        record) words+=" --url= --user= --http.config.file= --from= --to= --out= --anonymous" ;;
        ok-to-stop) words+=" --config.file= --url= --user= --http.config.file= --timeout= --cluster.name= --format= --host= --zone= --remove --wait= --accept= --plan" ;;
        roll) words+=" --url= --user= $searching --host= --zone= --for= --reason= --wait= --accept= --kind= --by-host --disable-worker= --enable-worker= --switchover= --dry-run" ;;
        maintenance) words+=" $asking --cluster.name= --host= --zone= --alert= --for= --reason= --until-back --end --all --accept-loss" ;;
        test-alert) words+=" --config.file= --cluster.name= --severity= --largest $webhook" ;;
        runbook) words+=" --url= --user= $searching" ;;
        rules) words+=" $configured --rules.format= --rules.runbooks=" ;;
    esac
    [[ $COMP_CWORD -eq 1 ]] && words+=" $commands"
    mapfile -t COMPREPLY < <(compgen -W "$words" -- "$word")
    [[ ${#COMPREPLY[@]} -eq 1 && ${COMPREPLY[0]} == *= ]] && compopt -o nospace
    return 0
}

complete -F _druidwatch druidwatch
