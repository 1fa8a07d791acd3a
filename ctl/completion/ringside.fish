# fish completion for ringside; `ringside completion fish` prints this file.
function __ringside_complete
    set -l current (commandline -ct)
    set -l words (commandline -opc) "$current"
    set -l output ($words[1] completion words $words[2..-1] 2>/dev/null)
    if test "$output" = FILE
        # the file name may follow --option=
        set -l option (string match -r -- '^--[^=]*=' "$current")
        for path in (__fish_complete_path (string replace -r -- '^--[^=]*=' '' "$current"))
            printf '%s\n' "$option$path"
        end
    else if set -q output[1]
        string join \n -- $output
    end
end
complete -c ringside -f -a '(__ringside_complete)'
