# These checks are made from the clients' own records, which the load follows. It notes each client's harms in NAME.harms, and touches
# NAME.progress after each piece of work.
cd "$RECORDS" || exit 2

# Fails if a record shows a harm.
unharmed() {
  ! grep -s . /dev/null ./*.harms
}

# Waits until each named client has made progress. One with a "?" may be stalled by its bug, so it gets only three seconds.
working() {
  touch checked
  tenths=0
  for name; do
    until [ "${name%\?}.progress" -nt checked ] && [ -e "${name%\?}.progress" ]; do
      case $name in *\?) [ $tenths -ge 30 ] && [ -e "${name%\?}.progress" ] && break ;; esac
      [ $((tenths % 300)) = 298 ] && echo "$name has made no progress"
      sleep 0.2
      tenths=$((tenths + 2))
    done
  done
}

healthy() {
  working "$@" && unharmed
}

"$@"
