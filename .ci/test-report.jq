# Reads the events of `go test -json` that .ci/test has saved. With $part "list" it prints every test that ran. With "summary" it
# prints why tests were skipped, and the commands that repeat the failed ones.

# The result of each test and package, with the command of its pass and the last message that it printed. If a program crashes or
# times out, test2json blames the test that printed last. Such a failure lacks the line "--- FAIL", and is marked as "crashed".
def results:
  foreach inputs as $e ({said: {}, failed: {}};
    "\($e.Package) \($e.Test)" as $key
    | .result = null
    | if $e.Action == "command" then .command = $e.Command | .failed = {}
      elif $e.Action == "output" and ($e.Output | test("^ +\\S+\\.go:\\d+: ")) then .said[$key] = ($e.Output | sub("^ +\\S+ "; "") | rtrimstr("\n"))
      elif $e.Action == "output" and ($e.Output | contains("--- FAIL: ")) then .failed[$key] = true
      elif $e.Action | IN("pass", "fail", "skip") then
        .result = {action: $e.Action, dir: ($e.Package | sub("^malla"; ".")), test: $e.Test, command, said: .said[$key]}
        | .result.crashed = ($e.Test != null and (.failed[$key] | not)) | del(.said[$key])
      else . end;
    .result // empty);

# The pattern for -run that selects exactly one test.
def pattern: split("/") | map("^" + gsub("(?<c>[][\\\\.*+?^$|(){}])"; "\\\(.c)") + "$") | join("/");

# Failures without the tests and packages that failed only because of them. After a crash, the package stands for all its tests.
def causes: group_by([.command, .dir]) | map(
  . as $all | if any(.crashed) then .[0] | .test = null
  else .[] | . as $f | select(any($all[]; .test != null and ($f.test == null or (.test | startswith($f.test + "/")))) | not) end);

def long: .said // "" | startswith("runs in make test-all");

def section(title): if length > 0 then "\n" + title, "  " + .[] else empty end;

if $part == "list" then
  results | select(.test and .action != "skip") | "\(.dir) \(.test)"
else
  [results]
  | map(select(.test and .action == "skip" and .said != "on purpose")) as $skipped
  | ($skipped | map(select(long)) | select(length > 0) | "\(length) of the skipped tests are long ones, which make test-all runs."),
    ($skipped | map(select(long | not) | "\(.dir) \(.test): \(.said // "no reason given")") | unique | section("Skipped on this machine:")),
    (map(select(.action == "fail")) | causes
      | map("\(.command) \(.dir)" + if .test then " -run \(.test | pattern | @sh)" else "" end) | unique | section("To repeat the failures:")),
    ""
end
