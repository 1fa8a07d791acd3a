#compdef ringside
# zsh completion for ringside; `ringside completion zsh` prints this file.
_ringside()
{
    local output tab=$'\t'
    local -a candidates
    output=$("${words[1]}" completion words "${(@)words[2,CURRENT]}" 2>/dev/null)
    if [[ $output == FILE ]]; then
        compset -P 1 '--*=' # the file name follows --option=
        _files
    elif [[ -n $output ]]; then
        candidates=("${(@f)output}")
        candidates=("${(@)candidates//:/\\:}")
        candidates=("${(@)candidates/$tab/:}")
        candidates=("${(@)candidates/%:}") # without a description
        _describe 'ringside' candidates
    fi
}
if [[ $funcstack[1] == _ringside ]]; then
    _ringside "$@"
else
    compdef _ringside ringside
fi
