"""Starts `trimast driver`, and exchanges JSON-RPC messages with it."""

import itertools
import json
import os
import shutil
import subprocess
import threading
from collections.abc import Mapping
from concurrent.futures import Future
from contextlib import suppress
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any, Self

PROTOCOL_VERSION = 1
CALL_SECONDS_MAX = 600
# The driver itself gives its clusters 15 seconds to stop.
EXIT_SECONDS_MAX = 30

HOW_TO_INSTALL = (
    "Install Node.js 26 and run `npm install ./trimast-VERSION.tgz` in this project, "
    "or set TRIMAST_BIN to the path of the program."
)


class TrimastError(Exception):
    """The driver refused a request, could not carry it out, or is not running."""


def find_program(directory: Path) -> str:
    """Prefers the project's own copy to the one on the PATH, because the binding was installed from it."""
    if configured := os.environ.get("TRIMAST_BIN"):
        if program := shutil.which(configured):
            return program
        raise TrimastError(f"TRIMAST_BIN is {configured}, which is not an executable file")
    for parent in (directory, *directory.parents):
        if program := shutil.which(parent / "node_modules" / ".bin" / "trimast"):
            return os.fspath(program)
    if program := shutil.which("trimast"):
        return program
    raise TrimastError(f"trimast is neither in a node_modules of {directory} nor on the PATH. {HOW_TO_INSTALL}")


def encode_value(value: object) -> object:
    match value:
        case timedelta():
            return value / timedelta(milliseconds=1)
        case datetime():
            return value.isoformat()
        case os.PathLike():
            return os.fspath(value)
        case Mapping():
            return dict(value)
    raise TypeError(f"a {type(value).__name__} cannot be sent to the driver")


class Driver:
    """A process that hosts clusters, and ends with this one. Its methods may be called from any thread.

    Relative paths in the options of its clusters begin at `directory`, and so does the search for the program.
    """

    def __init__(self, directory: str | os.PathLike[str] = ".") -> None:
        directory = Path(directory).absolute()
        self._process = subprocess.Popen(
            [Path(find_program(directory)).absolute(), "driver"],
            cwd=directory,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            # If the test runner's whole process group is killed, the driver must survive to delete its files.
            start_new_session=True,
        )
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        self._input, self._output = self._process.stdin, self._process.stdout
        self._ids = itertools.count(1)
        self._write_lock = threading.Lock()
        self._state_lock = threading.Lock()
        self._pending: dict[int, Future[Any]] = {}
        self._end_reason: str | None = None
        self._reader = threading.Thread(target=self._read_responses, name="trimast driver", daemon=True)
        self._reader.start()
        try:
            self.version: str = self.call("hello", {"protocol": PROTOCOL_VERSION})["version"]
        except BaseException:
            self.close()
            raise

    def call(self, method: str, params: Mapping[str, object], timeout: float | None = CALL_SECONDS_MAX) -> Any:
        """Sends a request of the driver's protocol, and returns its result."""
        __tracebackhide__ = True
        response: Future[Any] = Future()
        with self._state_lock:
            if self._end_reason is not None:
                raise TrimastError(self._end_reason)
            request_id = next(self._ids)
            self._pending[request_id] = response
        try:
            request = {"jsonrpc": "2.0", "id": request_id, "method": method, "params": params}
            line = json.dumps(request, default=encode_value, allow_nan=False).encode() + b"\n"
            # If the driver has ended, the reading thread fails the request with a better reason.
            with self._write_lock, suppress(OSError, ValueError):
                self._input.write(line)
                self._input.flush()
            message = response.result(timeout)
        except TimeoutError:
            raise TrimastError(f"{method}: the driver did not respond within {timeout} s") from None
        finally:
            with self._state_lock:
                del self._pending[request_id]
        if "error" in message:
            raise TrimastError(f"{method}: {message['error']['message']}")
        return message["result"]

    def close(self) -> None:
        """Stops all clusters, and waits for the process to end."""
        with self._write_lock, suppress(OSError):
            self._input.close()
        try:
            self._process.wait(EXIT_SECONDS_MAX)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()
            raise TrimastError(f"the driver did not end within {EXIT_SECONDS_MAX} s, and was killed") from None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _read_responses(self) -> None:
        reason = "trimast driver has ended; its messages are on standard error"
        try:
            with self._output:
                for line in self._output:
                    message = json.loads(line)
                    if message["id"] is None:
                        # There is no telling which request this belongs to, so all of them fail.
                        reason = f"trimast driver could not read a request: {message['error']['message']}"
                        break
                    with self._state_lock:
                        if response := self._pending.get(message["id"]):
                            response.set_result(message)
        except (ValueError, KeyError, TypeError) as error:
            reason = f"trimast driver printed something that is not a response: {error}"
        with self._state_lock:
            self._end_reason = reason
            for response in self._pending.values():
                if not response.done():
                    response.set_result({"error": {"message": reason}})
