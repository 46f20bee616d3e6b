# Runs shellcheck on every shell script of the repository: those that end in .sh, and those whose
# first line names a shell.

check_shell() {
  local file programs=() libraries=()
  require_packages shellcheck
  cd "$package_root" || exit
  while IFS= read -r -d '' file; do
    [[ -f $file ]] || continue
    if head -n 1 "$file" | grep -aqE '^#!.*[/ ](ba)?sh( |$)'; then
      programs+=("$file")
    elif [[ $file == *.sh ]]; then
      libraries+=("$file")
    fi
  done < <(git ls-files -z --cached --others --exclude-standard)
  shellcheck --external-sources "${programs[@]}"
  # A library uses the variables of the script that sources it (SC2154).
  shellcheck --external-sources --shell bash --exclude SC2154 "${libraries[@]}"
}
