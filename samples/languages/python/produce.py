import sys

from quorate_client import Quorate

mails = Quorate().queue("/queues/mail")

for address in sys.argv[1:]:
    print("put", mails.put({"to": address}, key=address))  # mails to one address keep their order
